package io.ringrift.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Replicated keys of up to 512 characters. A value is anything that Jackson writes as up to a megabyte of JSON. Safe for use by several threads.
 *
 * <p>{@link RingRift} lists what every call may throw; only refusals particular to a method are named here.
 */
public final class Keys {
    private static final long FIRST_PAUSE_MILLIS = 5;
    private static final long LONGEST_PAUSE_MILLIS = 500;

    private final Api api;

    Keys(Api api) {
        this.api = api;
    }

    /** A key with its value and version; empty where there is none. */
    public Optional<KeyValue> get(String key) {
        return api.find(path(key)).map(KeyValue::of);
    }

    /** Writes a value, whatever was there before, and returns its version. */
    public long put(String key, Object value) {
        return write(key, value, Json.object());
    }

    /**
     * Writes a value if the key has a given version, and returns the new version.
     *
     * @param version 0: the key must not exist
     * @throws ApiException {@code VERSION_CONFLICT}: the key has another version, which the details name
     */
    public long put(String key, Object value, long version) {
        return write(key, value, Json.object().put("if_version", version));
    }

    /**
     * Replaces a key's value with the function's result, and returns that. No other write is lost, and no lock is needed.
     * Stored fields that the class lacks are kept.
     *
     * @param function gets the value, or nothing if there is no such key. It is called again if another write comes
     *     first, so it should only compute the new value
     * @throws ApiException {@code OUTCOME_UNKNOWN}: an outage hides whether the value was written; it was not written twice
     * @throws IllegalArgumentException the value does not fit the class, or a field that the class lacks would be
     *     lost, as when the function changes its element of a list; nothing was written
     */
    public <T> T update(String key, Class<T> type, Function<Optional<T>, T> function) {
        for (int conflicts = 0; ; conflicts++) {
            Optional<KeyValue> stored = get(key);
            Optional<StoredValue<T>> typed = stored.map(found -> new StoredValue<>(found, type));
            T value = function.apply(typed.map(StoredValue::value));
            if (value == null) {
                throw new IllegalArgumentException("The function that updates the key " + key
                        + " returned null: it must return the new value. To store null, use put.");
            }
            Object whole = typed.isPresent() ? typed.get().replacedBy(value) : value;
            try {
                put(key, whole, stored.map(KeyValue::version).orElse(0L));
                return value;
            } catch (ApiException refused) {
                if (!refused.is("VERSION_CONFLICT")) {
                    throw refused;
                }
            }
            Transport.sleep(
                    Transport.doubled(FIRST_PAUSE_MILLIS, conflicts, LONGEST_PAUSE_MILLIS), "the update of " + key);
        }
    }

    private long write(String key, Object value, ObjectNode body) {
        body.set("value", Json.tree(value));
        return api.change("PUT", path(key), body).path("version").asLong();
    }

    /** @throws ApiException {@code NOT_FOUND}: there is none */
    public void delete(String key) {
        api.change("DELETE", path(key), null);
    }

    /** @throws ApiException {@code VERSION_CONFLICT}: the key has another version; {@code NOT_FOUND}: there is none */
    public void delete(String key, long version) {
        api.change("DELETE", path(key) + "?if_version=" + version, null);
    }

    /**
     * The keys with a prefix, in alphabetical order, with values. The stream asks for the next page when it needs it, so it may or may not show
     * what changes meanwhile.
     */
    public Stream<KeyValue> list(String prefix) {
        Map<String, String> query = prefix.isEmpty() ? Map.of() : Map.of("prefix", prefix);
        return api.items("/kv", query).map(KeyValue::of);
    }

    /**
     * Every key with a prefix, and then each that is written or deleted. The stream has no end: it blocks, outlasts
     * outages, and throws {@link java.util.concurrent.CancellationException} if its thread is interrupted. A key that
     * changes twice in quick succession may be seen once.
     */
    public Stream<KeyChange> changes(String prefix) {
        return Stream.generate(new KeyFollower(api, prefix)::next).flatMap(List::stream);
    }

    private static String path(String key) {
        return "/kv/" + Api.segment(key).replace("%2F", "/");
    }
}
