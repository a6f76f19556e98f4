package io.ringrift.agent.state.finished;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.model.RoomCommands.SupplyRow;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.tagged.RowSchemas;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** Cuts a row into commands, and joins those again at a voter. No snapshot holds any of this. Not thread-safe. */
public final class SuppliedRows {
    /** It fits a command. Only a row with both a large config and a large outcome needs a second piece. */
    private static final int PIECE_BYTES = 5 << 18;

    private ByteArrayOutputStream received = new ByteArrayOutputStream();
    private long receiving;
    private int nextPiece;
    private long lackedByLeader;

    public static List<SupplyRow> commands(WorkItem row) {
        byte[] bytes = Encoder.bytes(out -> RowSchemas.ITEM.codec().write(out, row));
        List<SupplyRow> pieces = new ArrayList<>();
        for (int from = 0; from < bytes.length; from += PIECE_BYTES) {
            int to = Math.min(bytes.length, from + PIECE_BYTES);
            pieces.add(new SupplyRow(
                    row.endNumber(), pieces.size(), to == bytes.length, Arrays.copyOfRange(bytes, from, to)));
        }
        return pieces;
    }

    /** Makes every voter answer the next request without this item's row, so that all remember the same answer. */
    public static SupplyRow lacking(FinishedItem item) {
        return new SupplyRow(item.endNumber(), 0, true, new byte[0]);
    }

    /** Returns the row with its last piece. A row whose pieces do not follow each other is dropped. */
    public Optional<WorkItem> add(SupplyRow command) {
        if (command.content().length == 0) {
            lackedByLeader = command.endNumber();
            return Optional.empty();
        }
        if (command.piece() == 0) {
            received = new ByteArrayOutputStream();
            receiving = command.endNumber();
        } else if (command.piece() != nextPiece || command.endNumber() != receiving) {
            return Optional.empty();
        }
        received.writeBytes(command.content());
        nextPiece = command.piece() + 1;
        return command.last() ? takeRow() : Optional.empty();
    }

    private Optional<WorkItem> takeRow() {
        Decoder in = new Decoder(received.toByteArray());
        received = new ByteArrayOutputStream();
        nextPiece = 0;
        try {
            return Optional.of(RowSchemas.ITEM.codec().read(in));
        } catch (IOException malformed) {
            return Optional.empty();
        }
    }

    public boolean isLackedByLeader(FinishedItem item) {
        return item.endNumber() == lackedByLeader;
    }

    /** The request for which rows were supplied has been applied. */
    public void endOfRequest() {
        lackedByLeader = 0;
    }
}
