package io.ringrift.agent.history;

import io.ringrift.agent.history.AttemptModel.Output;
import io.ringrift.agent.history.AttemptModel.Status;
import io.vertx.core.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Checks the record of one sweep: its counts add up, never fall, and agree with the items. Nobody cancels, retries or
 * deletes an item of a sweep that is still to be checked, and only failed items are forgotten.
 */
final class SweepCheck {
    private final List<Reading> readings = new ArrayList<>();
    private final List<String> found = new ArrayList<>();

    /** The counts of a record. {@code failed} includes {@code forgotten}. */
    record Tally(long submitted, long unfinished, long completed, long failed, long forgotten, long held) {
        static final Tally NO_RECORD = new Tally(0, 0, 0, 0, 0, 0);

        static Tally of(JsonObject record) {
            return new Tally(
                    record.getLong("submitted"),
                    record.getLong("pending") + record.getLong("running"),
                    record.getLong("completed"),
                    record.getLong("failed"),
                    record.getJsonObject("forgotten").getLong("failed"),
                    record.getLong("held"));
        }

        boolean isBehind(Tally other) {
            return submitted < other.submitted
                    || completed < other.completed
                    || failed < other.failed
                    || forgotten < other.forgotten;
        }
    }

    private record Reading(Tally tally, long call, long end) {}

    /** A client was shown this record. */
    void read(Tally tally, long call, long end) {
        readings.add(new Reading(tally, call, end));
        if (tally.submitted != tally.unfinished + tally.completed + tally.failed) {
            found.add("the sweep's counts do not add up: " + tally);
        }
    }

    /**
     * Compares the record with the items that were listed while it did not change.
     *
     * @param gone how many items were known to exist and are not listed
     * @param uncertain how many others may have been added, because the answer was lost
     */
    void compare(Tally tally, Collection<Output> items, long gone, long uncertain) {
        List<Output.Ended> ended = items.stream()
                .filter(Output.Ended.class::isInstance)
                .map(Output.Ended.class::cast)
                .toList();
        long completed =
                ended.stream().filter(item -> item.status() == Status.COMPLETED).count();
        long forgotten = Math.clamp(tally.forgotten, gone, gone + uncertain);
        Tally expected = new Tally(
                items.size() + forgotten,
                items.size() - ended.size(),
                completed,
                ended.size() - completed + forgotten,
                forgotten,
                ended.stream().filter(Output.Ended::hold).count());
        if (!expected.equals(tally)) {
            found.add("the sweep's record says " + tally + ", but its items say " + expected);
        }
    }

    List<String> violations() {
        List<String> all = new ArrayList<>(found);
        readings.stream()
                .flatMap(later -> readings.stream()
                        .filter(earlier -> earlier.end < later.call && later.tally.isBehind(earlier.tally))
                        .map(earlier -> "the sweep's counts fell from " + earlier + " to " + later))
                .findFirst()
                .ifPresent(all::add);
        return all;
    }
}
