package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.codec.Checksums;
import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.WorkHistory;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.work.WorkQueue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * Finds rows that no state can hold, though their checksum is right. Voters would fail on them with every replay of
 * the log. It keeps eight bytes for each key, and nothing once the backup is known to be too large.
 */
final class BackupCheck {
    /** What the work index takes for a dependency on an id that no work item has. */
    private static final int UNKNOWN_DEPENDENCY_BYTES = 150;

    /** A retry pause is doubled up to 20 times, which must not overflow. */
    private static final long MAX_RETRY_MILLIS = 1L << 40;

    private static final int MAX_ATTEMPT = 1 << 30;
    private static final int ID_OF_WORK = -1;
    private static final String SEQUENCE = "the number of a work item";

    private final long maxHeapBytes;
    private final LongStream.Builder keys = LongStream.builder();
    private final LongStream.Builder sequences = LongStream.builder();
    private final LongStream.Builder dependencies = LongStream.builder();
    private final LongStream.Builder types = LongStream.builder();
    private boolean active = true;

    /** Those of the first part and of the finished items behind it. */
    private final LongStream.Builder allSequences = LongStream.builder();

    /** @param maxHeapBytes nothing is checked of a backup that takes more */
    BackupCheck(long maxHeapBytes) {
        this.maxHeapBytes = maxHeapBytes;
    }

    /** For a backup that was checked before. */
    static BackupCheck none() {
        return new BackupCheck(0);
    }

    /** @param heapBytes what all rows so far take */
    void row(int table, String key, long heapBytes) {
        active = heapBytes <= maxHeapBytes;
        if (active) {
            keys.add(hash(table, key));
        }
    }

    void work(Collection<WorkItem> items) throws IOException {
        if (!active) {
            return;
        }
        for (WorkItem item : items) {
            require(item, isPossible(item));
            keys.add(hash(ID_OF_WORK, item.id()));
            sequences.add(item.sequence());
            types.add(hash(ID_OF_WORK, item.type()));
            item.lease().dependsOn().forEach(id -> dependencies.add(hash(ID_OF_WORK, id)));
        }
    }

    /** Returns the heap that the backup takes beyond its rows. @throws IOException if something is there twice */
    long finish() throws IOException {
        if (!active) {
            return 0;
        }
        long[] known = distinct(keys, "a key, work item, job or lock");
        Arrays.stream(distinct(sequences, SEQUENCE)).forEach(allSequences);
        long unknown = dependencies
                .build()
                .filter(id -> Arrays.binarySearch(known, id) < 0)
                .count();
        return unknown * UNKNOWN_DEPENDENCY_BYTES;
    }

    /**
     * Checks a finished item from behind the first part. Call it after {@link #finish}.
     *
     * @param counter the number that the next new item will have at least
     */
    void finished(WorkItem item, long counter) throws IOException {
        require(item, isPossible(item) && item.sequence() <= counter);
        allSequences.add(item.sequence());
    }

    void endOfFinished() throws IOException {
        distinct(allSequences, SEQUENCE);
    }

    static void require(WorkItem item, boolean isSound) throws IOException {
        if (!isSound) {
            throw Decoder.malformed("work item number " + item.sequence() + " contradicts itself");
        }
    }

    /** The heap that the index of the work types takes. Call it once, at the end. */
    long typeBytes() {
        long[] sorted = sorted(types);
        long count = IntStream.range(0, sorted.length)
                .filter(i -> i == 0 || sorted[i] != sorted[i - 1])
                .count();
        return count * WorkQueue.TYPE_BYTES;
    }

    private static long[] sorted(LongStream.Builder values) {
        long[] all = values.build().toArray();
        Arrays.sort(all);
        return all;
    }

    private static boolean isPossible(WorkItem item) {
        List<String> dependsOn = item.lease().dependsOn();
        WorkHistory history = item.lease().history();
        boolean wasInterrupted = history.interruptions() > 0 && item.lease().untaken() > 0;
        return (history.resumable().isEmpty() || wasInterrupted)
                && (!item.status().isHeld() || (item.claimant().isPresent() && item.attempts() > 0))
                && (long) item.attempts() + item.lease().untaken() < MAX_ATTEMPT
                && item.lease().retryMillis() < MAX_RETRY_MILLIS
                && (!item.isOfSweep() || item.id().equals(Sweep.idPrefix(item.sweep()) + item.number()))
                && new HashSet<>(dependsOn).size() == dependsOn.size();
    }

    private static long[] distinct(LongStream.Builder values, String what) throws IOException {
        long[] sorted = sorted(values);
        for (int i = 1; i < sorted.length; i++) {
            if (sorted[i] == sorted[i - 1]) {
                throw Decoder.malformed(what + " is there twice");
            }
        }
        return sorted;
    }

    private static long hash(int table, String key) {
        return Checksums.of((table + "/" + key).getBytes(StandardCharsets.UTF_8));
    }
}
