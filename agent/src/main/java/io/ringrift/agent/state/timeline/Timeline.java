package io.ringrift.agent.state.timeline;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * The part of a work item that needs version 4 of the snapshot format.
 *
 * @param startedMillis when the latest attempt was claimed or started; 0 if there was none
 * @param endNumber its position among all ended items; 0 while it is unfinished
 * @param holdMillis how long after its end it waits to be acknowledged; 0 if it does not
 * @param restored whether its claim came from a backup or through a suspension, and its worker has not reported since
 * @param attempts oldest first. A completed attempt is not stored, because the item itself describes it.
 * @param submitter the name of the limited token that submitted it; empty for the cluster's credential
 * @param leaseMillis the lease of the limited token that made the latest claim; 0 for the cluster's credential
 */
@RecordBuilder
public record Timeline(
        long startedMillis,
        long endNumber,
        long holdMillis,
        boolean restored,
        List<Attempt> attempts,
        String submitter,
        long leaseMillis,
        Reading reading)
        implements TimelineBuilder.With {
    public static final Timeline NONE = new Timeline(0, 0, 0, false, List.of(), "", 0, Reading.NONE);

    /** With the completed attempt, a history has eight entries. */
    public static final int MAX_ATTEMPTS = 7;

    private static final int INDEX_BYTES = 100;
    private static final int TEXT_BYTES = 48;
    private static final int READING_BYTES = 48;

    public boolean isNone() {
        return equals(NONE);
    }

    /** The estimated heap in bytes. A claim adds nothing, because it cannot be refused for lack of space. */
    public long size() {
        long size = endNumber > 0 || holdMillis > 0 ? INDEX_BYTES : 0;
        size += reading.isByDefault() ? READING_BYTES : 0;
        size += submitter.isEmpty() ? 0 : TEXT_BYTES + submitter.length();
        for (Attempt attempt : attempts) {
            size += attempt.size();
        }
        return size;
    }

    public Optional<Attempt> last() {
        return attempts.isEmpty() ? Optional.empty() : Optional.of(attempts.getLast());
    }

    /** Adds an attempt. A full history keeps its first entry, and drops the oldest free attempt before any other. */
    public Timeline plus(Attempt attempt) {
        List<Attempt> all = new ArrayList<>(attempts);
        if (all.size() >= MAX_ATTEMPTS) {
            all.remove(IntStream.range(1, all.size())
                    .filter(i -> all.get(i).outcome().isFree())
                    .findFirst()
                    .orElse(1));
        }
        all.add(attempt);
        return withAttempts(List.copyOf(all));
    }

    /** Removes an attempt that turned out not to be over. */
    public Timeline without(int number) {
        return withAttempts(
                attempts.stream().filter(attempt -> attempt.number() != number).toList());
    }
}
