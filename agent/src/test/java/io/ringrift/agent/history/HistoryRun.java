package io.ringrift.agent.history;

import io.ringrift.agent.process.AgentProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;

/**
 * Clients of the replicated state while agents are killed, paused, cut off, restarted, robbed of their disks and sent through the stages; then says
 * whether what they were told can be explained. {@code bench/run history} starts it; it needs root and a network of its own.
 */
final class HistoryRun {
    private static final int AGENTS = 5;
    private static final int CLIENTS = 6;
    private static final Duration CHAPTER = Duration.ofSeconds(8);
    /** After the last operation on a chapter's keys it is looked at as a whole, whatever happens meanwhile. */
    private static final int BEHIND = 2;

    /** A history with fewer writes or faults proves nothing. It goes on until it has them, for at most OVERTIME. */
    private static final int MIN_WRITES = 100;

    private static final int MIN_FAULTS = 4;
    private static final Duration OVERTIME = Duration.ofMinutes(2);

    private final long seed;
    private final Duration length;
    private final List<Path> versions;
    private final int rounds;
    private final boolean tls;
    private final boolean full;
    private final Counts counts = new Counts();
    private final List<Chapter> open = new ArrayList<>();
    private final List<String> violations = Collections.synchronizedList(new ArrayList<>());
    private int checked;
    private long operations;
    private long checkingNanos;
    private long start;
    private volatile boolean replaced;
    private volatile boolean ended;

    private HistoryRun(long seed, Duration length, List<Path> versions, int rounds, boolean tls, boolean full) {
        this.seed = seed;
        this.length = length;
        this.versions = versions;
        this.rounds = rounds;
        this.tls = tls;
        this.full = full;
    }

    /**
     * Arguments: {@code --seconds N} or {@code --minutes N}, {@code --seed N}, {@code --tls off}, {@code --store full}. Ends with 1 where anything was violated. With {@code --beside JAR} agents are started in that version
     * or in the present one, by chance; with {@code --upgrades N} as well nothing is broken, and all are replaced by the other version at every stage, N times.
     */
    public static void main(String[] arguments) throws Exception {
        Duration length = Duration.ofSeconds(30);
        long seed = System.nanoTime() % 1_000_000;
        int rounds = 0;
        boolean tls = true;
        boolean full = false;
        List<Path> versions = new ArrayList<>(List.of(AgentProcess.jar()));
        for (int i = 0; i + 1 < arguments.length; i += 2) {
            String value = arguments[i + 1];
            switch (arguments[i]) {
                case "--seconds" -> length = Duration.ofSeconds(Long.parseLong(value));
                case "--minutes" -> length = Duration.ofMinutes(Long.parseLong(value));
                case "--seed" -> seed = Long.parseLong(value);
                case "--tls" -> tls = !value.equals("off");
                case "--store" -> full = value.equals("full");
                case "--beside" -> versions.addFirst(Path.of(value).toRealPath());
                case "--upgrades" -> rounds = Integer.parseInt(value);
                default ->
                    throw new IllegalArgumentException(
                            arguments[i]
                                    + ": allowed are --seconds, --minutes, --seed, --tls off, --store full, --beside, --upgrades");
            }
        }
        if (rounds > 0 && versions.size() < 2) {
            throw new IllegalArgumentException("--upgrades needs the other version: --beside JAR");
        }
        if (full && versions.size() > 1) {
            throw new IllegalArgumentException("--store full needs agents of this version: leave out --beside");
        }
        System.exit(new HistoryRun(seed, length, versions, rounds, tls, full).run() ? 0 : 1);
    }

    private boolean run() throws Exception {
        System.out.printf(
                "seed %d, %d agents, %d clients, TLS %s%n",
                seed, AGENTS, CLIENTS + QueueWorkload.CLIENTS, tls ? "on" : "off");
        Path root = Files.createTempDirectory("ringrift-history");
        SplittableRandom random = new SplittableRandom(seed);
        try (Namespaces networks = new Namespaces(AGENTS);
                HistoryCluster cluster = new HistoryCluster(root, AGENTS, networks, versions(random.split()))) {
            Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
            configure(cluster.agents());
            cluster.start();
            await(cluster, root);
            Optional<FullStore> store =
                    full ? Optional.of(new FullStore(cluster, new SplittableRandom(-seed), counts)) : Optional.empty();
            store.ifPresent(FullStore::fill);
            start = System.nanoTime();
            Observers observers = new Observers(cluster);
            List<Thread> threads = new ArrayList<>();
            store.ifPresent(filled -> threads.add(start(() -> filled.keepFull(this::goesOn))));
            for (int i = 0; i < CLIENTS; i++) {
                Workload client = workload("c" + i, cluster.agents(), random);
                threads.add(start(client));
            }
            // These have a generator of their own, so that their number does not change a seed's faults.
            SplittableRandom queueRandom = new SplittableRandom(~seed);
            for (int i = 0; i < QueueWorkload.CLIENTS; i++) {
                StateClient client = new StateClient(cluster.agents(), queueRandom.split());
                threads.add(start(new QueueWorkload(i, client, queueRandom.split(), this::chapter, counts)));
            }
            StateClient queueReader = new StateClient(cluster.agents(), queueRandom.split());
            threads.add(start(rounds > 0 ? replacements(cluster) : nemesis(cluster, networks, random.split())));
            Thread pusher = start(() -> push(cluster));
            Workload reader = workload("reader", cluster.agents(), random);
            while (goesOn()) {
                LockSupport.parkNanos(500_000_000);
                if (cluster.stage() > 2) {
                    check(reader, queueReader, chapterNow() - BEHIND);
                }
            }
            for (Thread thread : threads) {
                thread.join();
            }
            // Nothing is broken any more: a group that does not come back by itself is as bad as a wrong answer.
            await(cluster, root);
            check(reader, queueReader, Integer.MAX_VALUE);
            observers.end();
            if (store.isPresent()) {
                start(store.get()::check).join();
            }
            ended = true;
            pusher.join();
            violations.addAll(observers.violations());
            return report(observers, root);
        }
    }

    private void configure(List<AgentProcess> agents) throws IOException, GeneralSecurityException {
        if (tls) {
            HistoryTls.enable(agents);
        }
        if (full) {
            for (AgentProcess agent : agents) {
                agent.withDefaultMemory();
            }
        }
        // A hold proves something only where items without one are forgotten.
        agents.forEach(agent -> agent.configure(Map.of("RINGRIFT_WORK_KEEP_FAILED", "1s")));
    }

    /** Upgrades begin with the other version. */
    private Versions versions(SplittableRandom random) {
        return new Versions(rounds > 0 ? versions.subList(0, 1) : versions, random);
    }

    private Runnable nemesis(HistoryCluster cluster, Namespaces networks, SplittableRandom random) {
        PlannedChanges changes = new PlannedChanges(cluster, counts, violations::add);
        Nemesis nemesis = new Nemesis(cluster, networks, random, counts, changes, this::goesOn);
        return () -> nemesis.run(() -> StaleLeader.inject(cluster, networks, this::chapter, counts, random.split()));
    }

    private Runnable replacements(HistoryCluster cluster) {
        Runnable all = new Replacements(cluster, versions, rounds, counts, violations);
        return () -> {
            try {
                all.run();
            } finally {
                replaced = true;
            }
        };
    }

    /** Whatever ends before its time makes the run fail: without faults, or without clients, nothing is tried. */
    private Thread start(Runnable part) {
        return Thread.ofPlatform()
                .uncaughtExceptionHandler((thread, failure) -> {
                    failure.printStackTrace();
                    violations.add(part.getClass().getSimpleName() + " ended: " + failure);
                })
                .start(part);
    }

    private Workload workload(String name, List<AgentProcess> agents, SplittableRandom random) {
        SplittableRandom own = random.split();
        return new Workload(name, new StateClient(agents, own.split()), own, this::chapter, counts);
    }

    private boolean goesOn() {
        if (rounds > 0) {
            return !replaced;
        }
        long overtime = System.nanoTime() - start - length.toNanos();
        return overtime < 0 || (overtime < OVERTIME.toNanos() && !isEventful());
    }

    private boolean isEventful() {
        return counts.writes() >= MIN_WRITES
                && counts.faults() >= MIN_FAULTS
                && counts.never(QueueClient.KINDS).isEmpty();
    }

    /** As the operator does: whoever comes back is told again. */
    private void push(HistoryCluster cluster) {
        while (!ended) {
            cluster.push();
            LockSupport.parkNanos(200_000_000);
        }
    }

    private int chapterNow() {
        return (int) ((System.nanoTime() - start) / CHAPTER.toNanos());
    }

    /** The chapter of this moment, entered; empty when it is over. */
    private Optional<Chapter> chapter() {
        if (!goesOn()) {
            return Optional.empty();
        }
        int number = chapterNow();
        synchronized (open) {
            if (open.isEmpty() || open.getLast().number < number) {
                open.add(new Chapter(number));
            }
            open.getLast().enter();
            return Optional.of(open.getLast());
        }
    }

    /** Looks at everything that chapters up to {@code last} are about, and judges them. */
    private void check(Workload reader, StateClient queueReader, int last) {
        while (true) {
            Chapter chapter;
            synchronized (open) {
                if (open.isEmpty()
                        || open.getFirst().number > last
                        || !open.getFirst().isQuiet()) {
                    return;
                }
                chapter = open.removeFirst();
            }
            chapter.keys().forEach(key -> reader.get(chapter, key, true));
            chapter.items().forEach(item -> reader.look(chapter, item));
            if (QueueWorkload.CLIENTS > 0) {
                new QueueClient("reader", queueReader, chapter.queue, counts).finish();
            }
            long began = System.nanoTime();
            List<String> found = chapter.violations();
            checkingNanos += System.nanoTime() - began;
            found.forEach(violation -> System.out.println("found: " + violation));
            violations.addAll(found);
            operations += chapter.size();
            checked++;
        }
    }

    private static void await(HistoryCluster cluster, Path root) {
        long latest = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (cluster.leader().isEmpty() || !cluster.isWhole()) {
            if (System.nanoTime() > latest) {
                throw new IllegalStateException("no leader within two minutes, logs in " + root + ":\n"
                        + cluster.agents().getFirst().output());
            }
            LockSupport.parkNanos(200_000_000);
        }
    }

    private boolean report(Observers observers, Path root) {
        System.out.println(counts);
        System.out.printf(
                "%.0f s: %d operations in %d chapters checked in %.1f s, %d answers to who leads; violations: %d%n",
                (System.nanoTime() - start) / 1e9,
                operations,
                checked,
                checkingNanos / 1e9,
                observers.answers(),
                violations.size());
        counts.surprises().forEach(surprise -> System.out.println("unexpected answer: " + surprise));
        violations.forEach(System.out::println);
        System.out.printf(
                "%d acknowledged writes and %d faults; a pass needs %d and %d%n",
                counts.writes(), counts.faults(), MIN_WRITES, MIN_FAULTS);
        counts.never(QueueClient.KINDS).forEach(kind -> System.out.println("a pass needs at least one of: " + kind));
        boolean good = violations.isEmpty() && counts.surprises().isEmpty() && isEventful();
        if (!good) {
            System.out.println("seed " + seed + ", the agents' logs: " + root);
        }
        return good;
    }
}
