package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.time.Duration;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Spliterators;
import java.util.function.Supplier;

/** Makes the numbered items of a sweep from the user's configs. Only {@link #size} may be called by other threads. */
final class SweepSource implements Iterator<SweepSource.Item> {
    /** Long enough for a laptop that is closed over a weekend. */
    private static final Duration HOLD = Duration.ofDays(3);

    /**
     * @param options all fields except id and config
     * @param digest of the configs up to this one, by value
     * @param bytesDigest the same by their bytes, as version 0.4.0 recorded it
     */
    record Item(String id, long number, JsonNode config, ObjectNode options, String digest, String bytesDigest) {
        /** The item as {@code POST /work} takes it. */
        ObjectNode json() {
            return options.deepCopy().put("work_id", id).set("config", config);
        }

        Item withConfig(JsonNode equal) {
            return new Item(id, number, equal, options, digest, bytesDigest);
        }
    }

    private final String name;
    private final Iterable<?> all;
    private final Supplier<NewWork> template;
    private final Iterator<?> configs;
    private final ConfigDigest digest = new ConfigDigest();
    private final ConfigDigest bytesDigest = new ConfigDigest();
    private long count;
    private boolean isExhausted;
    private volatile OptionalLong size;

    /** @param template is called for each item, and sets its type and options */
    SweepSource(String name, Iterable<?> all, Supplier<NewWork> template) {
        this.name = name;
        this.all = all;
        this.template = template;
        this.configs = Spliterators.iterator(all.spliterator());
        this.size = all instanceof Collection<?> known ? OptionalLong.of(known.size()) : OptionalLong.empty();
    }

    @Override
    public boolean hasNext() {
        if (!isExhausted && !configs.hasNext()) {
            isExhausted = true;
            size = OptionalLong.of(count);
        }
        return !isExhausted;
    }

    @Override
    public Item next() {
        Object given = configs.next();
        ObjectNode fields = (ObjectNode)
                template.get().config(ConfigDigest.inStableOrder(given)).json();
        JsonNode config = fields.path("config");
        fields.remove(List.of("config", "work_id"));
        count++;
        if (count > size.orElse(count)) {
            // A concurrent collection has grown.
            size = OptionalLong.empty();
        }
        return new Item(
                name + "-" + count,
                count,
                config,
                fields.has("hold_seconds") ? fields : fields.put("hold_seconds", HOLD.toSeconds()),
                digest.add(EqualConfigs.canonical(config)),
                bytesDigest.add(config));
    }

    /** Whether {@link #hasNext} has found the end. Unlike that method, this one never waits for the user's code. */
    boolean isExhausted() {
        return isExhausted;
    }

    OptionalLong size() {
        return size;
    }

    /** The same configs from the start and without options; empty if they can be read only once. */
    Optional<SweepSource> again(String type) {
        return all instanceof Collection<?>
                ? Optional.of(new SweepSource(name, all, () -> NewWork.of(type)))
                : Optional.empty();
    }
}
