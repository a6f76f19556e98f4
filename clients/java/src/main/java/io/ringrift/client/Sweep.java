package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.Locale;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Runs one work item for each of many configs, and streams the results.
 *
 * <p>Items are submitted while the stream is consumed. The cluster holds each result for up to three days until the
 * stream has delivered it, and the stream outlasts outages. Close the stream if you may not read it to its end: an
 * open one counts as a collector for ten more minutes. Each setter
 * returns the same object, which is not safe for use by several threads.
 */
public final class Sweep {
    /** An id has at most 128 characters, and ends in a hyphen and a number. */
    private static final int LONGEST_NAME = 112;

    private final Api api;
    private final String type;
    private Optional<String> name = Optional.empty();
    private int window = 1_000;
    private boolean progress = ProgressLine.isTerminal();
    private Consumer<NewWork> options = work -> {};

    Sweep(Api api, String type) {
        this.api = api;
        this.type = type;
    }

    /**
     * Gives the items the ids NAME-1, NAME-2 and so on. Another sweep with this name and the same configs delivers the
     * results that are still kept, runs the rest, and logs both numbers. Without a name, closing the stream early cancels
     * the items that have not started.
     */
    public Sweep name(String name) {
        if (name.isEmpty() || name.length() > LONGEST_NAME) {
            throw new IllegalArgumentException("name=" + name + ": must have 1 to " + LONGEST_NAME + " characters");
        }
        this.name = Optional.of(name);
        return this;
    }

    /** How many items may be submitted and not yet delivered; 1,000 by default. */
    public Sweep window(int items) {
        if (items < 1) {
            throw new IllegalArgumentException("window=" + items + ": must be 1 or more");
        }
        window = items;
        return this;
    }

    /** Whether to show progress on standard error; by default only on a terminal. */
    public Sweep progress(boolean shown) {
        progress = shown;
        return this;
    }

    /** Sets further fields of each item, as in {@code work -> work.priority(70)}. */
    public Sweep options(Consumer<NewWork> options) {
        this.options = options;
        return this;
    }

    /**
     * The results, in the order of the configs. The stream throws {@link WorkFailedException} at an item that has
     * failed or was cancelled, and {@link ApiException} with {@code ALREADY_EXISTS} if the name is in use for another
     * type, other options or other configs.
     *
     * @param configs of any length. They are iterated once, except that a collection is first compared as a whole if the
     *     name is in use.
     */
    public Stream<JsonNode> map(Iterable<?> configs) {
        return items(configs, true).map(WorkItem::result);
    }

    /** Like {@link #map}, but reads each result with {@link WorkItem#resultAs}. */
    public <T> Stream<T> mapAs(Iterable<?> configs, Class<T> resultType) {
        return items(configs, true).map(item -> item.resultAs(resultType));
    }

    /** Like {@link #map}, but delivers each item as it ends, with its config, status, and result or error. */
    public Stream<WorkItem> asCompleted(Iterable<?> configs) {
        return items(configs, false);
    }

    private Stream<WorkItem> items(Iterable<?> configs, boolean ordered) {
        String chosen = name.orElseGet(this::newName);
        Consumer<NewWork> shared = options;
        SweepSource source = new SweepSource(chosen, configs, () -> {
            NewWork item = NewWork.of(type);
            shared.accept(item);
            return item;
        });
        String total = configs instanceof Collection<?> all ? String.format(Locale.ROOT, "/%,d", all.size()) : "";
        SweepIterator items = new SweepIterator(
                api,
                new SweepWindow.Plan(chosen, window, ordered, name.isPresent()),
                source,
                new ProgressLine(chosen, total, progress));
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(items, Spliterator.ORDERED), false)
                .onClose(items::close);
    }

    private String newName() {
        String stem = type.replaceAll("[^A-Za-z0-9_.]+", "-");
        return stem.substring(0, Math.min(80, stem.length())) + "-"
                + UUID.randomUUID().toString().substring(26);
    }
}
