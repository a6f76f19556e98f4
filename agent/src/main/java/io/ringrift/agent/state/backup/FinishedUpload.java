package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.finished.FinishedItem;
import io.ringrift.agent.state.finished.Usage;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.tagged.RowSchemas;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Optional;

/** Checks the finished items of an uploaded backup while they stream by, and cuts them into commands. Not thread-safe. */
public final class FinishedUpload {
    /** Large, because each piece waits for the disks of a majority. */
    private static final int PIECE = 256 << 10;

    private final BackupFile file;
    private final RestorePlan plan;
    private ByteArrayInputStream unsent = new ByteArrayInputStream(new byte[0]);
    private Usage seen = Usage.NONE;
    private boolean ended;
    private int pieces;

    /** @param plan of the file's first part, which has been read */
    public FinishedUpload(BackupFile file, RestorePlan plan) {
        this.file = file;
        this.plan = plan;
    }

    /**
     * Reads on, and returns the next command of this restore. Empty at the end of a sound backup.
     *
     * @throws IOException if it is damaged
     */
    public Optional<RoomCommands.RestoreFinished> next(long id) throws IOException {
        byte[] piece = new byte[PIECE];
        int length = unsent.readNBytes(piece, 0, PIECE);
        while (!ended && length < PIECE) {
            Optional<WorkItem> row = file.nextFinished();
            ended = row.isEmpty();
            if (ended) {
                plan.check().endOfFinished();
            } else {
                unsent = new ByteArrayInputStream(checked(row.get()));
                length += unsent.readNBytes(piece, length, PIECE - length);
            }
        }
        return length == 0
                ? Optional.empty()
                : Optional.of(new RoomCommands.RestoreFinished(
                        id, pieces++, length == PIECE ? piece : Arrays.copyOf(piece, length)));
    }

    private byte[] checked(WorkItem row) throws IOException {
        // The voters' room was compared with what the backup says of itself.
        seen = seen.plus(new Usage(row.storedBytes(), FinishedItem.indexBytes(row)));
        if (seen.exceeds(file.finished())) {
            throw Decoder.malformed("it has more finished work than it says");
        }
        plan.check().finished(row, plan.counter());
        return Encoder.bytes(out -> RowSchemas.ITEM.codec().write(out, row));
    }
}
