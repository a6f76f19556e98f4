package io.ringrift.agent.history.programs;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.ringrift.client.Leadership;
import io.ringrift.client.Lock;
import io.ringrift.client.RingRift;
import io.ringrift.client.RingRiftException;
import java.io.FileOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongSupplier;

/** Programs as users of the Java client write them. The variable SHAPE names the one that runs. */
final class JavaPrograms {
    private static final Shape SHAPE = Shape.valueOf(System.getenv("SHAPE"));
    private static final Duration GRACE = Duration.ofSeconds(Launcher.GRACE_SECONDS);
    private static final Duration TTL = Duration.ofSeconds(Launcher.TTL_SECONDS);
    private static final Duration STEP = Duration.ofMillis(100);
    private static final Duration BRIEFLY = Duration.ofMillis(400);
    private static final Duration FOREVER = Duration.ofDays(1);
    private static final ExecutorService POOL = Executors.newCachedThreadPool();
    private static final Set<Long> FAILED_EPOCHS = ConcurrentHashMap.newKeySet();

    private JavaPrograms() {}

    /** One call of a lead task, or one hold of the lock. */
    private record Run(String name, LongSupplier token) {
        Run(LongSupplier token) {
            this(UUID.randomUUID().toString(), token);
        }

        Void work(Duration time) throws IOException, InterruptedException {
            String start = "write " + SHAPE + " " + System.getenv("RINGRIFT_NODE_ID") + " " + name + " ";
            long end = System.nanoTime() + time.toNanos();
            try (var witness = new FileOutputStream(System.getenv("WITNESS"), true)) {
                while (System.nanoTime() - end < 0) {
                    witness.write((start + token.getAsLong() + "\n").getBytes(US_ASCII));
                    Thread.sleep(STEP);
                }
            }
            return null;
        }
    }

    public static void main(String[] arguments) {
        RingRift client = RingRift.fromEnvironment();
        Leadership.Builder lead = client.leadership().grace(GRACE);
        switch (SHAPE) {
            case JAVA_LOOP -> lead.releaseOnReturn().run(JavaPrograms::workAndFlush);
            case JAVA_FENCED -> lead.fenced().run(JavaPrograms::workAndFlush);
            case JAVA_EXECUTOR -> lead.run(JavaPrograms::awaitBatches);
            case JAVA_SUBPROCESS -> lead.run(JavaPrograms::awaitChild);
            case JAVA_THROWS -> lead.run(JavaPrograms::failOnce);
            case JAVA_THREADS_LOCK -> {
                POOL.execute(() -> takeTurns(client));
                takeTurns(client);
            }
            default -> throw new IllegalArgumentException(SHAPE + " is not a Java program.");
        }
    }

    private static Run leading(RingRift cluster) {
        return new Run(cluster::epoch);
    }

    private static void workAndFlush(RingRift cluster) throws IOException, InterruptedException {
        Run run = leading(cluster);
        try {
            run.work(FOREVER);
        } finally {
            run.work(BRIEFLY);
        }
    }

    /** The interrupt ends the wait, but not the batch, which ends within the grace. */
    private static void awaitBatches(RingRift cluster) throws ExecutionException, InterruptedException {
        Run run = leading(cluster);
        while (true) {
            POOL.submit(() -> run.work(GRACE.multipliedBy(3).dividedBy(4))).get();
        }
    }

    private static void awaitChild(RingRift cluster) throws IOException, InterruptedException {
        Run run = leading(cluster);
        ProcessBuilder child = new ProcessBuilder(System.getenv("WRITER")).inheritIO();
        child.environment().putAll(Map.of("RUN", run.name, "TOKEN", Long.toString(run.token.getAsLong())));
        cluster.start(child).waitFor();
    }

    private static void failOnce(RingRift cluster) throws IOException, InterruptedException {
        Run run = leading(cluster);
        if (FAILED_EPOCHS.add(run.token.getAsLong())) {
            throw new IOException("The database is not ready.");
        }
        run.work(FOREVER);
    }

    private static void takeTurns(RingRift client) {
        while (true) {
            try (Lock lock = client.lock("history", TTL)) {
                // Some holds outlast the lock's time to live, so that renewals and losses matter.
                new Run(lock::token).work(lock.token() % 59 == 58 ? TTL.plusSeconds(1) : BRIEFLY);
            } catch (RingRiftException | CancellationException | InterruptedException | IOException failure) {
                System.out.println(failure + "; interrupted: " + Thread.interrupted());
            }
            LockSupport.parkNanos(STEP.toNanos());
        }
    }
}
