package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Collection;
import java.util.Iterator;
import java.util.Locale;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Runs one work item for each of many configs, and streams the results. It needs agents of version 0.3.0.
 *
 * <p>Items are submitted while the stream is consumed. The cluster keeps each result for up to three days until the
 * stream has delivered it, and the stream outlasts outages. Close the stream if you may not read it to its end. Each
 * setter returns the same object, which is not safe for use by several threads.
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
     * results that are still kept, and runs the rest. Without a name, closing the stream early cancels the items that
     * have not started.
     */
    public Sweep name(String name) {
        if (name.isEmpty() || name.length() > LONGEST_NAME) {
            throw new IllegalArgumentException("name=" + name + ": allowed are 1 to " + LONGEST_NAME + " characters");
        }
        this.name = Optional.of(name);
        return this;
    }

    /** How many items may be submitted and not yet delivered; 1,000 by default. */
    public Sweep window(int items) {
        if (items < 1) {
            throw new IllegalArgumentException("window=" + items + ": allowed is a number from 1 on");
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
     * failed or was cancelled, and {@link ApiException} with {@code ALREADY_EXISTS} if the name was used for other
     * configs.
     *
     * @param configs of any length; they are iterated once
     */
    public Stream<JsonNode> map(Iterable<?> configs) {
        return items(configs, true).map(item -> {
            if (!item.status().equals("completed")) {
                throw new WorkFailedException(item);
            }
            return item.result();
        });
    }

    /** Like {@link #map}, but delivers each item as it ends, with its config, status, and result or error. */
    public Stream<WorkItem> asCompleted(Iterable<?> configs) {
        return items(configs, false);
    }

    private Stream<WorkItem> items(Iterable<?> configs, boolean ordered) {
        String prefix = name.orElseGet(this::newName);
        Iterator<Long> numbers = LongStream.iterate(1, last -> last + 1).iterator();
        Consumer<NewWork> shared = options;
        Iterator<NewWork> work = StreamSupport.stream(configs.spliterator(), false)
                .map(config -> {
                    NewWork item = NewWork.of(type);
                    shared.accept(item);
                    return item.config(config).id(prefix + "-" + numbers.next());
                })
                .iterator();
        String total = configs instanceof Collection<?> all ? String.format(Locale.ROOT, "/%,d", all.size()) : "";
        SweepWindow items = new SweepWindow(
                api,
                new SweepWindow.Plan(prefix, window, ordered, name.isPresent()),
                work,
                new ProgressLine(prefix, total, progress));
        return StreamSupport.stream(Spliterators.spliteratorUnknownSize(items, Spliterator.ORDERED), false)
                .onClose(items::close);
    }

    private String newName() {
        String stem = type.replaceAll("[^A-Za-z0-9_.]+", "-");
        return stem.substring(0, Math.min(80, stem.length())) + "-"
                + UUID.randomUUID().toString().substring(26);
    }
}
