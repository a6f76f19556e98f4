package io.ringrift.agent.state;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.Pieces;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.Refused;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Pieces of a backup that came so far.
 *
 * @param early has read them; empty after a start
 */
record Restoring(long id, List<byte[]> pieces, Optional<EarlyRestore> early) {
    static final Restoring NONE = new Restoring(0, List.of(), Optional.empty());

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
    boolean takes(long backup, int piece, byte[] content, Backup.Limits limits) {
        boolean next = piece == 0 || (id == backup && pieces.size() == piece);
        return next && bytes() + content.length <= limits.packed();
    }

    /** With that piece, which it {@link #takes}. */
    Restoring with(long backup, int piece, byte[] content, Backup.Limits limits) {
        Restoring before = piece == 0 ? NONE : this;
        List<byte[]> all = new ArrayList<>(before.pieces);
        all.add(content);
        EarlyRestore reader = before.early.orElseGet(EarlyRestore::new);
        all.subList(before.early.isPresent() ? before.pieces.size() : 0, all.size())
                .forEach(one -> reader.add(one, limits));
        return new Restoring(backup, List.copyOf(all), Optional.of(reader));
    }

    /** The state that all pieces make. @throws Refused where that is none */
    ReplicatedState end(Backup.Limits limits) {
        return early.flatMap(reader -> reader.end(limits)).orElseGet(() -> whole(limits));
    }

    private ReplicatedState whole(Backup.Limits limits) {
        try {
            return ReplicatedState.ofBackup(Backup.unpack(Pieces.source(pieces), limits.unpacked()), limits);
        } catch (IOException e) {
            throw new Refused(
                    Answer.Code.INVALID_REQUEST, "This is no backup, or a damaged one: " + e.getMessage() + ".");
        }
    }

    private int bytes() {
        return pieces.stream().mapToInt(piece -> piece.length).sum();
    }
}
