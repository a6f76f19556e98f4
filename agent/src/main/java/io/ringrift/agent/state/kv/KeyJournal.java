package io.ringrift.agent.state.kv;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.KeyCursor;
import io.ringrift.agent.state.model.KeyValue;
import io.ringrift.agent.state.model.Refused;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/**
 * Remembers when the most recently changed keys last changed. It holds no values, is never stored, and has no effect on
 * the result of an entry. Every voter keeps one, so a cursor stays valid when the leader changes.
 */
public final class KeyJournal {
    private static final int MAX_BYTES = 1 << 20;
    private static final int ENTRY_BYTES = 128;
    private static final int MAX_EPOCHS = 256;

    /** The last change of each key, oldest first. */
    private final SequencedMap<String, KeyCursor> changes = new LinkedHashMap<>();

    /** The last position of each past epoch. A cursor beyond it comes from entries that a recovery dropped. */
    private final SequencedMap<Long, KeyCursor> epochEnds = new LinkedHashMap<>();

    private KeyCursor position = KeyCursor.START;
    private KeyCursor oldest = KeyCursor.START;
    private KeyCursor lastRestore = KeyCursor.START;
    private long firstMillis;
    private int bytes;

    // A mark is set whenever a quarter of the journal has been rewritten.
    private KeyCursor mark = KeyCursor.START;
    private KeyCursor previousMark = KeyCursor.START;
    private int bytesSinceMark;

    /** The journal of a state that was just read from a snapshot. */
    public static KeyJournal afterSnapshot(long millis, long epoch) {
        KeyJournal journal = new KeyJournal();
        journal.position = new KeyCursor(millis, epoch, 0);
        // The snapshot does not say how many changes its last millisecond had.
        journal.oldest = new KeyCursor(millis, epoch, Long.MAX_VALUE);
        return journal;
    }

    /** Follows the state's time and epoch. Neither ever decreases. */
    public void advance(long millis, long epoch) {
        if (epoch != position.epoch()) {
            epochEnds.put(position.epoch(), position);
            if (epochEnds.size() > MAX_EPOCHS) {
                epochEnds.pollFirstEntry();
            }
        } else if (millis == position.millis()) {
            return;
        }
        if (position.millis() == 0) {
            firstMillis = millis;
        }
        position = new KeyCursor(millis, epoch, 0);
    }

    /** Records that a key was written or deleted. */
    public void changed(String key) {
        KeyCursor before = changes.putLast(key, step());
        if (before == null) {
            bytes += size(key);
        }
        if (before == null || !mark.isBefore(before)) {
            bytesSinceMark += size(key);
        }
        if (bytesSinceMark >= MAX_BYTES / 4) {
            previousMark = mark;
            mark = position;
            bytesSinceMark = 0;
        }
        while (bytes > MAX_BYTES) {
            Map.Entry<String, KeyCursor> dropped = changes.pollFirstEntry();
            bytes -= size(dropped.getKey());
            oldest = oldest.isBefore(dropped.getValue()) ? dropped.getValue() : oldest;
        }
    }

    /** Records that a backup replaced all keys. */
    public void restored() {
        lastRestore = step();
        changes.clear();
        bytes = 0;
    }

    private KeyCursor step() {
        position = new KeyCursor(position.millis(), position.epoch(), position.count() + 1);
        return position;
    }

    private static int size(String key) {
        return ENTRY_BYTES + 2 * key.length();
    }

    /**
     * Returns one page of changes with the keys' present values.
     *
     * @throws Refused CURSOR_EXPIRED
     */
    public Answer read(Command.WatchKeys watch, KeyValues keys) {
        if (watch.after().isEmpty()) {
            return new Answer.Changes(List.of(), position, false);
        }
        KeyCursor after = watch.after().get();
        expiry(after).ifPresent(expiry -> {
            throw expiry.refusal(after);
        });
        List<Answer.Change> page = new ArrayList<>();
        int pageBytes = 0;
        for (String key : matching(watch, after)) {
            Optional<KeyValue> value = keys.find(key);
            pageBytes += value.map(present -> present.value().length).orElse(0);
            if (!page.isEmpty() && (page.size() >= watch.limit() || pageBytes > KeyValues.PAGE_BYTES)) {
                return new Answer.Changes(page, changes.get(page.getLast().key()), true);
            }
            page.add(new Answer.Change(key, value));
        }
        return new Answer.Changes(page, position, false);
    }

    /** Whether a waiting request should read again: to get changes, a refusal, or a cursor that lasts longer. */
    public boolean hasNews(Command.WatchKeys watch) {
        return watch.after()
                .map(after -> needsRenewal(after) || !matching(watch, after).isEmpty())
                .orElse(true);
    }

    /** Whether the cursor has expired, or changes of other keys will soon make it expire. */
    boolean needsRenewal(KeyCursor cursor) {
        return cursor.isBefore(previousMark) || expiry(cursor).isPresent();
    }

    /** Changes whenever more cursors may need renewal. */
    KeyCursor renewalMark() {
        return previousMark.isBefore(lastRestore) ? lastRestore : previousMark;
    }

    KeyCursor position() {
        return position;
    }

    /** The keys that changed after the cursor, in the order of their last changes. */
    List<String> changedAfter(KeyCursor cursor) {
        List<String> keys = new ArrayList<>();
        for (Map.Entry<String, KeyCursor> change : changes.reversed().entrySet()) {
            if (!cursor.isBefore(change.getValue())) {
                break;
            }
            keys.add(change.getKey());
        }
        return keys.reversed();
    }

    private List<String> matching(Command.WatchKeys watch, KeyCursor after) {
        if (watch.exact()) {
            return after.isBefore(changes.getOrDefault(watch.prefix(), after)) ? List.of(watch.prefix()) : List.of();
        }
        return changedAfter(after).stream()
                .filter(key -> key.startsWith(watch.prefix()))
                .toList();
    }

    private Optional<Expiry> expiry(KeyCursor cursor) {
        if (cursor.isBefore(lastRestore)) {
            return Optional.of(Expiry.RESTORED);
        }
        if (cursor.isBefore(oldest)) {
            return Optional.of(Expiry.TOO_OLD);
        }
        KeyCursor end = cursor.epoch() == position.epoch() ? position : epochEnds.get(cursor.epoch());
        boolean beforeFirstEntry = cursor.millis() > 0 && cursor.millis() < firstMillis;
        return end == null || end.isBefore(cursor) || beforeFirstEntry ? Optional.of(Expiry.UNKNOWN) : Optional.empty();
    }

    private enum Expiry {
        RESTORED("restored", "A backup was restored after the cursor "),
        TOO_OLD("too_old", "The leader no longer has all changes after the cursor "),
        UNKNOWN("unknown", "The history of this cluster does not contain the cursor ");

        private final String reason;
        private final String message;

        Expiry(String reason, String message) {
            this.reason = reason;
            this.message = message;
        }

        Refused refusal(KeyCursor cursor) {
            return new Refused(
                    Answer.Code.CURSOR_EXPIRED,
                    message + cursor.text() + ". Ask without a cursor to get a new one, then read the keys again.",
                    Map.of("reason", reason));
        }
    }
}
