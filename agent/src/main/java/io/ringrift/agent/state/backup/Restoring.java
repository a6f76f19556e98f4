package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.Pieces;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.tables.Tables;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;

/**
 * Pieces of a backup that came so far.
 *
 * @param early has read them; empty after a start
 */
public record Restoring(long id, List<byte[]> pieces, Optional<EarlyRestore> early) {
    public static final Restoring NONE = new Restoring(0, List.of(), Optional.empty());

    /** Reads what {@link #write} wrote. */
    static Restoring read(Decoder in) throws IOException {
        return new Restoring(in.number(), in.many(Decoder::bytes), Optional.empty());
    }

    /** As it stands in a snapshot: without pieces its number means nothing to any version, so it says which kinds of entries were applied. */
    void write(Encoder out, int newestKind) throws IOException {
        out.number(pieces.isEmpty() && newestKind > EntryKinds.FIRST ? newestKind : id)
                .many(pieces, Encoder::bytes);
    }

    int newestKind() {
        return pieces.isEmpty() ? (int) Math.clamp(id, EntryKinds.FIRST, EntryKinds.NEWEST) : EntryKinds.FIRST;
    }

    /** Whether this piece of that backup comes next and is not too much; a first one begins anew. */
    public boolean takes(long backup, int piece, byte[] content, Backup.Limits limits) {
        boolean next = piece == 0 || (id == backup && pieces.size() == piece);
        return next && bytes() + content.length <= limits.packed();
    }

    /**
     * With that piece, which it {@link #takes}.
     *
     * @param maxHeapBytes what the new state may take beside the present one
     */
    public Restoring with(long backup, int piece, byte[] content, Backup.Limits limits, long maxHeapBytes) {
        Restoring before = piece == 0 ? NONE : this;
        List<byte[]> all = new ArrayList<>(before.pieces);
        all.add(content);
        EarlyRestore reader = before.early.orElseGet(EarlyRestore::new);
        all.subList(before.early.isPresent() ? before.pieces.size() : 0, all.size())
                .forEach(one -> reader.add(one, limits, maxHeapBytes));
        return new Restoring(backup, all, Optional.of(reader));
    }

    /**
     * Checks all pieces, and returns their state if it had room beside the present one. Otherwise see {@link #build}.
     *
     * @throws Refused if it is no sound backup
     */
    public Optional<Tables> end(Backup.Limits limits) {
        Optional<EarlyRestore> sound = early.filter(reader -> reader.end(limits));
        if (sound.isEmpty()) {
            verify(limits);
        }
        return sound.flatMap(EarlyRestore::state);
    }

    private void verify(Backup.Limits limits) {
        try {
            StateReader.verify(Backup.unpack(Pieces.source(pieces), limits.unpacked()), limits);
        } catch (IOException e) {
            throw new Refused(
                    Answer.Code.INVALID_REQUEST, "This is no backup, or a damaged one: " + e.getMessage() + ".");
        }
    }

    /** Each piece is freed when it has been read, so pieces and state together take no more than the whole state. */
    public Tables build(Backup.Limits limits) {
        Queue<byte[]> unread = new ArrayDeque<>(pieces);
        pieces.clear();
        try {
            return StateImage.readBackup(Backup.unpack(Pieces.draining(unread), limits.unpacked()), limits);
        } catch (IOException e) {
            throw new IllegalStateException("a backup that was verified cannot be read", e);
        }
    }

    public int bytes() {
        return pieces.stream().mapToInt(piece -> piece.length).sum();
    }
}
