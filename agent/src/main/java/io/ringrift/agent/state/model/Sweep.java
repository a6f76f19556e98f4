package io.ringrift.agent.state.model;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;

/**
 * What the state knows of a sweep beyond its items.
 *
 * @param submitter the name of the limited token that began it; empty for the cluster's credential
 * @param size how many items it will have; empty if that is not known
 * @param digest the submitter's checksum of the configs, which the state does not interpret
 * @param readUntilMillis until then somebody counts as collecting its results
 * @param lowest the lowest number that was submitted; empty before the first item
 * @param completedOrKept the numbers whose item is there, or was completed and then forgotten for lack of space
 * @param resultBytes the size of its latest result, by which the next one is estimated
 * @param submitted all numbers that it ever had
 */
@RecordBuilder
public record Sweep(
        String name,
        String type,
        Options options,
        String submitter,
        OptionalLong size,
        String digest,
        long createdMillis,
        long changedMillis,
        long readUntilMillis,
        OptionalLong lowest,
        OptionalLong highest,
        NumberSet completedOrKept,
        Gone gone,
        long resultBytes,
        Failures failures,
        NumberSet submitted)
        implements SweepBuilder.With {

    /** What all its items share. */
    public record Options(int priority, int maxAttempts, long timeoutMillis, long heartbeatMillis, long retryMillis) {
        public static Options of(Command.NewWork work) {
            return new Options(
                    work.priority(),
                    work.maxAttempts(),
                    work.timeoutMillis(),
                    work.terms().heartbeatMillis(),
                    work.terms().retryMillis());
        }

        /** By the names of the API, and in its units. */
        public Map<String, Long> byName() {
            Map<String, Long> all = new LinkedHashMap<>();
            all.put("priority", (long) priority);
            all.put("max_attempts", (long) maxAttempts);
            all.put("heartbeat_seconds", heartbeatMillis / 1_000);
            all.put("timeout_seconds", timeoutMillis / 1_000);
            all.put("retry_seconds", retryMillis / 1_000);
            return all;
        }
    }

    /**
     * Counts the items that were forgotten, by their status, and those that were deleted.
     *
     * @param endNumber the highest one of the forgotten items
     * @param counter the value of the end counter when the latest was forgotten
     */
    @RecordBuilder
    public record Gone(long completed, long failed, long cancelled, long deleted, long endNumber, long counter)
            implements SweepGoneBuilder.With {
        public long total() {
            return completed + failed + cancelled + deleted;
        }
    }

    /** @param error the start of the latest failed attempt's error */
    public record Failures(long attempts, String workId, String error) {}

    public static Sweep begin(String name, String type, Options options, String submitter, long now) {
        return new Sweep(
                name,
                type,
                options,
                submitter,
                OptionalLong.empty(),
                "",
                now,
                now,
                0,
                OptionalLong.empty(),
                OptionalLong.empty(),
                NumberSet.EMPTY,
                new Gone(0, 0, 0, 0, 0, 0),
                0,
                new Failures(0, "", ""),
                NumberSet.EMPTY);
    }

    /** The ids of a sweep's items are this and their number. */
    public static String idPrefix(String name) {
        return name + "-";
    }
}
