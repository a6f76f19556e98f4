package io.ringrift.agent.state.kv;

import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.RowCodec;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.KeyValue;
import io.ringrift.agent.state.model.Refused;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;

/** Keys with versions. */
public final class KeyValues {
    static final int PAGE_BYTES = 1 << 20;

    private final Budget budget;
    private final NavigableMap<String, KeyValue> values = new TreeMap<>();
    /** The highest version of any key that was deleted: whoever compares versions must not meet one twice. */
    private long floor;

    public KeyValues(Budget budget) {
        this.budget = budget;
    }

    public Answer put(String key, byte[] value, OptionalLong ifVersion) {
        // Looked up once: with many keys that is most of what a write costs a follower.
        KeyValue after = values.compute(key, (same, before) -> replaced(key, before, value, ifVersion));
        return new Answer.Version(key, after.version());
    }

    /** @param before null: there is none. @throws Refused and nothing has changed */
    private KeyValue replaced(String key, KeyValue before, byte[] value, OptionalLong ifVersion) {
        long present = before == null ? 0 : before.version();
        requireVersion(key, present, ifVersion);
        KeyValue after = new KeyValue(key, value, before == null ? floor + 1 : present + 1);
        long size = before == null ? 0 : before.size();
        budget.require(after.size() - size);
        budget.adjust(size, after.size());
        return after;
    }

    private static void requireVersion(String key, long present, OptionalLong wanted) {
        if (wanted.isPresent() && wanted.getAsLong() != present) {
            throw new Refused(
                    Answer.Code.VERSION_CONFLICT,
                    present == 0
                            ? "The key " + key + " does not exist, and version " + wanted.getAsLong()
                                    + " was asked for."
                            : "The key " + key + " has version " + present + ", not " + wanted.getAsLong() + ".",
                    Map.of("key", key, "version", Long.toString(present)));
        }
    }

    public Answer delete(String key, OptionalLong ifVersion) {
        KeyValue gone = present(key);
        requireVersion(key, gone.version(), ifVersion);
        values.remove(key);
        budget.adjust(gone.size(), 0);
        floor = Math.max(floor, gone.version());
        return new Answer.Value(gone);
    }

    public Answer get(String key) {
        return new Answer.Value(present(key));
    }

    Optional<KeyValue> find(String key) {
        return Optional.ofNullable(values.get(key));
    }

    /** A page ends before its limit where its values grow large. */
    public Answer list(String prefix, Optional<String> after, int limit) {
        NavigableMap<String, KeyValue> from = after.filter(key -> key.compareTo(prefix) >= 0)
                .map(key -> values.tailMap(key, false))
                .orElseGet(() -> values.tailMap(prefix, true));
        List<KeyValue> page = new ArrayList<>();
        int bytes = 0;
        for (KeyValue value : from.values()) {
            if (!value.key().startsWith(prefix)) {
                break;
            }
            bytes += value.value().length;
            if (page.size() == limit || (bytes > PAGE_BYTES && !page.isEmpty())) {
                return new Answer.Values(page, true);
            }
            page.add(value);
        }
        return new Answer.Values(page, false);
    }

    /** After a restore: no version comes a second time. */
    public void continueFrom(KeyValues before) {
        floor = Math.max(floor, before.floor);
        before.values.values().forEach(old -> floor = Math.max(floor, old.version()));
    }

    public void write(Encoder out, RowCodec<KeyValue> codec) throws IOException {
        out.number(floor).many(values.values(), codec::write);
    }

    public TableReader rows(RowCodec<KeyValue> codec) {
        return new TableReader(in -> floor = in.counter(), in -> {
            KeyValue value = codec.read(in);
            values.put(value.key(), value);
            budget.adjust(0, value.size());
        });
    }

    /** Whether a key was ever written or restored. */
    public boolean wasUsed() {
        return floor > 0 || !values.isEmpty();
    }

    public int size() {
        return values.size();
    }

    private KeyValue present(String key) {
        KeyValue value = values.get(key);
        if (value == null) {
            throw new Refused(Answer.Code.NOT_FOUND, "There is no key " + key + ".");
        }
        return value;
    }
}
