package io.ringrift.agent.state.finished;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.tagged.RowSchemas;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;

/** The finished items of a restore that is under way. Their rows go to the disk at once, and count only at its end. */
public final class IncomingWork {
    private final List<FinishedItem> items = new ArrayList<>();
    private int pieces;
    private long indexBytes;

    /** The start of a row whose end is in a later piece. */
    private byte[] rest = new byte[0];

    /** Takes the next piece, and returns false if it is out of turn or holds no rows. */
    public boolean add(int piece, byte[] content, Archive archive) {
        if (piece != pieces++) {
            return false;
        }
        byte[] bytes = Arrays.copyOf(rest, rest.length + content.length);
        System.arraycopy(content, 0, bytes, rest.length, content.length);
        Decoder in = new Decoder(bytes);
        int read = 0;
        try {
            while (read < bytes.length) {
                WorkItem row = RowSchemas.ITEM.codec().read(in);
                if (!row.status().isFinished()) {
                    return false;
                }
                add(archive.add(row));
                read = in.position();
            }
        } catch (Decoder.CutException continuesInTheNextPiece) {
            rest = Arrays.copyOfRange(bytes, read, bytes.length);
            return true;
        } catch (IOException malformed) {
            return false;
        }
        rest = new byte[0];
        return true;
    }

    private void add(FinishedItem item) {
        items.add(item);
        indexBytes += FinishedItem.indexBytes(item);
    }

    public long indexBytes() {
        return indexBytes;
    }

    public int pieces() {
        return pieces;
    }

    /** A view. */
    public List<FinishedItem> items() {
        return Collections.unmodifiableList(items);
    }

    public void write(Encoder out, Encoder.Each<FinishedItem> row) throws IOException {
        out.number(pieces).bytes(rest).many(items, row);
    }

    public TableReader rows(FinishedRows rows) {
        return new TableReader(
                in -> {
                    pieces = in.number(Integer.MAX_VALUE);
                    rest = in.bytes();
                },
                in -> add(rows.read(in)));
    }
}
