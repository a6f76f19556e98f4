package io.ringrift.agent.ratis;

import io.ringrift.agent.logging.LoggerNames;
import io.ringrift.agent.raft.DiskUse;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.RaftRole;
import io.ringrift.agent.raft.Streak;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.System.Logger.Level;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Makes a voter's first election as quick as a later one: it loads the classes that only a candidate and a leader need, keeps the connections
 * over which it would ask for votes, and has the lead rehearsed once. On the host's one thread only.
 */
final class WarmUp {
    /** So soon after a voter's restart it is connected again. */
    private static final Duration AGAIN = Duration.ofSeconds(2);

    /** A start has better things to do than to rehearse. */
    static final Duration SETTLED = Duration.ofSeconds(10);

    /**
     * What is done twice a second comes later where processors are busy. A rehearsal would take seconds of them from voters that need them: the
     * pods of a node that is drained start on the others, and with each voter that returns the next node's may go.
     */
    static final Duration IN_TIME = Duration.ofMillis(600);

    /** One name a line: what a follower has not loaded by the time at which its leader dies. */
    private static final String CLASSES = "warm-up.txt";

    private static final AtomicBoolean loaded = new AtomicBoolean();

    private final System.Logger log = System.getLogger(LoggerNames.WARM_UP);
    private final Map<PeerId, Duration> due = new ConcurrentHashMap<>();
    private final AtomicBoolean underWay = new AtomicBoolean();
    private final Consumer<Runnable> aside;
    private final Runnable rehearsal;
    private Optional<Peer> warmed = Optional.empty();
    private final Streak calm = new Streak();
    private Duration latest = Duration.ZERO;
    private boolean rehearsed;

    /**
     * @param aside runs what blocks
     * @param rehearsal leads where nobody sees it
     */
    WarmUp(Consumer<Runnable> aside, Runnable rehearsal) {
        this.aside = aside;
        this.rehearsal = rehearsal;
    }

    WarmUp(Runnable rehearsal) {
        this(work -> Thread.ofPlatform().daemon().name("ringrift-raft-warm-up").start(work), rehearsal);
    }

    /** Does what is due, while somebody leads: an election needs the connections and the processor for itself. To be called twice a second at least. */
    void follow(Peer peer, RaftReport report, Duration now) {
        if (warmed.filter(peer::equals).isEmpty()) {
            warmed = Optional.of(peer);
            due.clear();
        }
        boolean votes = votes(report);
        calm.look(votes && now.minus(latest).compareTo(IN_TIME) <= 0, now);
        latest = now;
        if (!votes) {
            return;
        }
        if (loaded.compareAndSet(false, true)) {
            aside.accept(() -> names().forEach(this::load));
        }
        if (!rehearsed && calm.hasLasted(SETTLED, now) && hasRoom(report)) {
            rehearsed = true;
            aside.accept(rehearsal);
        }
        List<PeerId> others = others(report).stream()
                .filter(voter -> now.compareTo(due.getOrDefault(voter, now)) >= 0)
                .toList();
        if (!others.isEmpty() && underWay.compareAndSet(false, true)) {
            aside.accept(() -> greet(peer, others, now));
        }
    }

    private void greet(Peer peer, List<PeerId> voters, Duration now) {
        try {
            for (PeerId voter : voters) {
                due.put(voter, now.plus(AGAIN));
                peer.greet(voter);
            }
        } finally {
            underWay.set(false);
        }
    }

    /** Whether this node may have to win an election; who leads is connected anyway, by what it sends to its followers. */
    private static boolean votes(RaftReport report) {
        return report.state() == RaftReport.State.RUNNING
                && report.leader().isPresent()
                && report.role() != RaftRole.LEADER
                && report.disk()
                        .filter(disk -> report.voters().contains(disk.self()))
                        .isPresent();
    }

    private static boolean hasRoom(RaftReport report) {
        return report.diskUse().map(DiskUse::room).orElse(DiskUse.Room.ENOUGH) == DiskUse.Room.ENOUGH;
    }

    /** Whose votes it would need then: a leader that died has none. */
    private static List<PeerId> others(RaftReport report) {
        return report.voters().stream()
                .filter(voter -> !report.disk().orElseThrow().self().equals(voter))
                .filter(voter -> report.leader().filter(voter.nodeId()::equals).isEmpty())
                .toList();
    }

    static List<String> names() {
        try (InputStream file = WarmUp.class.getResourceAsStream(CLASSES)) {
            return new String(file.readAllBytes(), StandardCharsets.US_ASCII)
                    .lines()
                    .toList();
        } catch (IOException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }

    /**
     * Loads and links a class, and leaves its initialization to whoever uses it: two threads that initialize classes which need each other, in different
     * orders, wait for each other for ever, and with them the election that needs one of these.
     */
    void load(String name) {
        try {
            // To list its constructors Java has to link it.
            Class.forName(name, false, WarmUp.class.getClassLoader()).getDeclaredConstructors();
        } catch (ClassNotFoundException | LinkageError another) {
            log.log(Level.DEBUG, "[Raft] Not loaded ahead: {0}", another.toString());
        }
    }
}
