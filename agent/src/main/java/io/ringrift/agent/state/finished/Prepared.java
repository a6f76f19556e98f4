package io.ringrift.agent.state.finished;

import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkSummary;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/**
 * A value that was chosen with the state's lock, and can be made without it.
 *
 * @param bytes of the stored documents that it will carry, estimated
 * @param readsDisk if so, no event loop may make it
 */
public record Prepared<T>(long bytes, boolean readsDisk, Supplier<T> maker) {
    public static <T> Prepared<T> ready(long bytes, T value) {
        return new Prepared<>(bytes, false, () -> value);
    }

    /** @param whole if false, only the start of the outcome is needed */
    public static Prepared<WorkItem> item(WorkSummary summary, boolean whole) {
        if (summary instanceof FinishedItem finished) {
            RowSource source = finished.batch().source();
            return new Prepared<>(summary.size(), source.file().isPresent(), () -> finished.read(source, whole));
        }
        return ready(summary.size(), (WorkItem) summary);
    }

    /**
     * Prepares a page of items. They are read in the order in which they ended, so that each file is opened once.
     *
     * @param shown is applied to each at once, so that what it leaves out can be freed
     */
    public static Prepared<List<WorkItem>> items(
            List<WorkSummary> page, long bytes, boolean whole, UnaryOperator<WorkItem> shown) {
        List<Prepared<WorkItem>> each =
                page.stream().map(item -> item(item, whole)).toList();
        return new Prepared<>(bytes, each.stream().anyMatch(Prepared::readsDisk), () -> {
            WorkItem[] items = new WorkItem[page.size()];
            IntStream.range(0, items.length)
                    .boxed()
                    .sorted(Comparator.comparingLong(at -> page.get(at).endNumber()))
                    .forEach(at -> items[at] = shown.apply(each.get(at).get()));
            return List.of(items);
        });
    }

    /** Throws {@link UnreadableRowException} if a file is damaged. */
    public T get() {
        return maker.get();
    }

    public <R> Prepared<R> map(Function<T, R> change) {
        return new Prepared<>(bytes, readsDisk, () -> change.apply(get()));
    }
}
