package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.WorkItem;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Predicate;

/**
 * The workers that have recently said that they hold back. This only explains why items are pending. It affects no
 * entry's result, so it is in no snapshot.
 */
final class RestingWorkers {
    /** A worker repeats its claim at least every 30 seconds. */
    private static final long KEEP_MILLIS = 45_000;

    private static final int MAX_NOTES = 10_000;

    /** Oldest first. */
    private final SequencedMap<Key, Note> notes = new LinkedHashMap<>();

    private record Key(String node, String type) {}

    /** @param resting false if the worker only leaves last attempts to others */
    private record Note(boolean resting, long millis) {}

    void note(QueueCommands.Rest by, long now) {
        by.spared().forEach(type -> notes.putLast(new Key(by.node(), type), new Note(false, now)));
        by.resting().forEach(type -> notes.putLast(new Key(by.node(), type), new Note(true, now)));
        advance(now);
    }

    /** A plain claim shows that the worker holds back no longer. */
    void claimed(Command.ClaimWork by) {
        if (!notes.isEmpty()) {
            by.types().stream()
                    .filter(type -> !by.spared().contains(type))
                    .forEach(type -> notes.remove(new Key(by.node(), type)));
        }
    }

    void advance(long now) {
        while (notes.size() > MAX_NOTES
                || (!notes.isEmpty() && isOld(notes.firstEntry().getValue(), now))) {
            notes.pollFirstEntry();
        }
    }

    /** Returns a test for the claimable items that some worker leaves alone. */
    Predicate<WorkItem> avoided(long now) {
        Map<String, Boolean> restingByType = new HashMap<>();
        notes.forEach((key, note) -> {
            if (!isOld(note, now)) {
                restingByType.merge(key.type(), note.resting(), Boolean::logicalOr);
            }
        });
        return item ->
                restingByType.containsKey(item.type()) && (restingByType.get(item.type()) || item.isOnLastAttempt());
    }

    private static boolean isOld(Note note, long now) {
        return note.millis() + KEEP_MILLIS <= now;
    }
}
