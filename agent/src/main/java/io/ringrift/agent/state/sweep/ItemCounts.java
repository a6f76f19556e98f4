package io.ringrift.agent.state.sweep;

import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.Sweep.Gone;
import io.ringrift.agent.state.model.SweepBuilder;
import io.ringrift.agent.state.model.SweepLimits;
import io.ringrift.agent.state.model.WorkSummary;
import java.util.OptionalLong;

/** Keeps a record's counts so that each number counts once, however often its item goes and is added again. */
public final class ItemCounts {
    private ItemCounts() {}

    /**
     * Counts an item that joins the sweep. If the sweep had its number before, it no longer counts as gone.
     *
     * @param present how many items the sweep has without this one
     */
    public static Sweep afterAdding(Sweep sweep, long number, long present, SweepLimits limits) {
        return SweepBuilder.builder(sweep)
                .gone(had(sweep, number, present) ? without(sweep, number) : sweep.gone())
                .submitted(sweep.submitted().plus(number, limits.maxRanges()))
                .lowest(OptionalLong.of(Math.min(number, sweep.lowest().orElse(number))))
                .highest(OptionalLong.of(Math.max(number, sweep.highest().orElse(number))))
                .completedOrKept(sweep.completedOrKept().plus(number, limits.maxRanges()))
                .build();
    }

    static Sweep afterForgetting(Sweep sweep, WorkSummary item, long counter, boolean expired, SweepLimits limits) {
        Gone gone = sweep.gone()
                .withEndNumber(Math.max(sweep.gone().endNumber(), item.endNumber()))
                .withCounter(counter);
        return switch (item.status()) {
            case COMPLETED ->
                (expired ? toRunAgain(sweep, item, limits) : sweep).withGone(gone.withCompleted(gone.completed() + 1));
            case FAILED -> toRunAgain(sweep, item, limits).withGone(gone.withFailed(gone.failed() + 1));
            default -> toRunAgain(sweep, item, limits).withGone(gone.withCancelled(gone.cancelled() + 1));
        };
    }

    static Sweep afterDeleting(Sweep sweep, WorkSummary item, SweepLimits limits) {
        return toRunAgain(sweep, item, limits)
                .withGone(sweep.gone().withDeleted(sweep.gone().deleted() + 1));
    }

    private static Sweep toRunAgain(Sweep sweep, WorkSummary item, SweepLimits limits) {
        return sweep.withCompletedOrKept(sweep.completedOrKept().minus(item.number(), limits.maxRanges()));
    }

    /** If the numbers are too scattered to be remembered, any between the lowest and the highest counts as known. */
    private static boolean had(Sweep sweep, long number, long present) {
        boolean remembersAll =
                sweep.submitted().size() == present + sweep.gone().total();
        return remembersAll
                ? sweep.submitted().contains(number)
                : sweep.lowest().orElse(0) <= number
                        && number <= sweep.highest().orElse(-1);
    }

    /** The record does not know how an uncompleted item went, so those counts are lowered in a fixed order. */
    private static Gone without(Sweep sweep, long number) {
        Gone gone = sweep.gone();
        if (!sweep.completedOrKept().contains(number)) {
            if (gone.deleted() > 0) {
                return gone.withDeleted(gone.deleted() - 1);
            }
            if (gone.cancelled() > 0) {
                return gone.withCancelled(gone.cancelled() - 1);
            }
            if (gone.failed() > 0) {
                return gone.withFailed(gone.failed() - 1);
            }
        }
        return gone.withCompleted(Math.max(0, gone.completed() - 1));
    }
}
