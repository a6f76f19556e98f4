package io.ringrift.agent.ratis;

import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.RaftRole;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * Keeps open the connections over which a follower would ask for votes, so that an election does not wait for a TLS
 * handshake. For use on the host's one thread only.
 */
final class VoterConnections {
    /** So soon after a voter's restart it is connected again. */
    private static final Duration AGAIN = Duration.ofSeconds(2);

    private final Map<PeerId, Duration> due = new ConcurrentHashMap<>();
    private final AtomicBoolean underWay = new AtomicBoolean();
    private final Consumer<Runnable> aside;
    private Optional<Peer> connected = Optional.empty();

    /** @param aside runs what blocks */
    VoterConnections(Consumer<Runnable> aside) {
        this.aside = aside;
    }

    VoterConnections() {
        this(work -> Thread.ofPlatform().daemon().name("ringrift-raft-connect").start(work));
    }

    /** Does what is due, while somebody leads: an election needs the connections and the processor for itself. To be called twice a second at least. */
    void follow(Peer peer, RaftReport report, Duration now) {
        if (connected.filter(peer::equals).isEmpty()) {
            connected = Optional.of(peer);
            due.clear();
        }
        if (!votes(report)) {
            return;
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

    /** Whose votes it would need then: a leader that died has none. */
    private static List<PeerId> others(RaftReport report) {
        return report.voters().stream()
                .filter(voter -> !report.disk().orElseThrow().self().equals(voter))
                .filter(voter -> report.leader().filter(voter.nodeId()::equals).isEmpty())
                .toList();
    }
}
