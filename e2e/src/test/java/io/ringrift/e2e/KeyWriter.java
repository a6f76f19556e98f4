package io.ringrift.e2e;

import static org.awaitility.Awaitility.await;

import io.ringrift.client.KeyValue;
import io.ringrift.client.RingRiftException;
import java.time.Duration;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** Writes a new key five times a second, and remembers those that were acknowledged. */
final class KeyWriter implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** Several writers may share a cluster. */
    private final String prefix = "written-" + UUID.randomUUID() + "-";

    private final Worker connection;
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final AtomicLong longestWaitNanos = new AtomicLong();
    private int attempts;
    private boolean isRepeating;
    private long waitingSince;

    KeyWriter(Worker connection) {
        this.connection = connection;
        var _ = thread.scheduleWithFixedDelay(this::write, 0, 200, TimeUnit.MILLISECONDS);
    }

    int acknowledged() {
        return acknowledged.size();
    }

    void awaitKey() {
        int before = acknowledged();
        await("another key is acknowledged").atMost(PATIENCE).until(() -> acknowledged() > before);
    }

    /** The longest time from a write until one was acknowledged, since the last call. */
    Duration takeLongestWait() {
        awaitKey();
        return Duration.ofNanos(longestWaitNanos.getAndSet(0));
    }

    /** The acknowledged keys that the cluster does not have. */
    Set<String> lost() {
        Set<String> lost = new TreeSet<>(acknowledged);
        connection.client().keys().list(prefix).map(KeyValue::key).forEach(lost::remove);
        return lost;
    }

    private void write() {
        String key = prefix + attempts++;
        if (!isRepeating) {
            waitingSince = System.nanoTime();
        }
        isRepeating = true;
        try {
            connection.client().keys().put(key, true);
            isRepeating = false;
            longestWaitNanos.accumulateAndGet(System.nanoTime() - waitingSince, Math::max);
            acknowledged.add(key);
        } catch (RingRiftException _) {
            // Writes are refused while Raft is off, and only acknowledged keys must last.
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        connection.close();
    }
}
