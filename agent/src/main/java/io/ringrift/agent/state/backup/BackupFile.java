package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.codec.CopyingDecoder;
import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.Source;
import io.ringrift.agent.state.finished.FinishedCopy;
import io.ringrift.agent.state.finished.UnreadableRowException;
import io.ringrift.agent.state.finished.Usage;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.tagged.RowSchemas;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;

/**
 * Writes and reads a whole backup. One with finished work from the disk wraps the backup of the heap, and streams the
 * finished items behind it. Not thread-safe.
 */
public final class BackupFile {
    private final Source heapPart;
    private final Optional<CopyingDecoder> wrapper;
    private final Usage finished;
    private long rowsLeft;

    private BackupFile(Source heapPart, Optional<CopyingDecoder> wrapper, Usage finished, long rows) {
        this.heapPart = heapPart;
        this.wrapper = wrapper;
        this.finished = finished;
        this.rowsLeft = rows;
    }

    /** Returns the backup of both parts. Without finished work that is the first, which earlier versions read too. */
    public static Backup of(Backup heapPart, FinishedCopy finished) {
        if (finished.size() == 0) {
            return heapPart;
        }
        try {
            return new Backup(out -> new Writer(out, heapPart, finished));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private static final class Writer implements Backup.Rows {
        private static final int ROWS_BETWEEN_RENEWALS = 8;

        private final Encoder out;
        private final Backup heapPart;
        private final FinishedCopy finished;
        private boolean hasHead;
        private boolean hasHeapPart;
        private int written;

        Writer(Encoder out, Backup heapPart, FinishedCopy finished) {
            this.out = out;
            this.heapPart = heapPart;
            this.finished = finished;
        }

        @Override
        public boolean writeNext() throws IOException {
            if (!hasHead) {
                Usage usage = finished.usage();
                out.tag(Formats.ARCHIVE)
                        .number(finished.size())
                        .number(usage.bytes())
                        .number(usage.indexBytes());
                hasHead = true;
            } else if (!hasHeapPart) {
                byte[] piece = heapPart.next();
                out.bytes(piece);
                hasHeapPart = piece.length == 0;
                finished.keepFiles();
            } else if (written < finished.size()) {
                writeRow();
            } else {
                return false;
            }
            return true;
        }

        private void writeRow() throws IOException {
            if (written % ROWS_BETWEEN_RENEWALS == 0) {
                finished.keepFiles();
            }
            try {
                RowSchemas.ITEM.codec().write(out, finished.read(written++));
            } catch (UnreadableRowException unreadable) {
                throw new IOException(unreadable.getMessage(), unreadable);
            }
        }
    }

    /** Reads the start of a backup. Read all of {@link #heapPart} next, and then the finished items. */
    public static BackupFile open(Source packed) throws IOException {
        Replay start = new Replay(packed);
        CopyingDecoder in = new CopyingDecoder(
                Backup.unpack(start::record, Long.MAX_VALUE), new Encoder((bytes, from, length) -> {}), 0);
        if (in.tag() != Formats.ARCHIVE) {
            return new BackupFile(start.fromBeginning(), Optional.empty(), Usage.NONE, 0);
        }
        start.stopRecording();
        long rows = in.number();
        Usage finished = new Usage(in.number(), in.number());
        return new BackupFile(new Chunks(in), Optional.of(in), finished, rows);
    }

    /** The backup of keys, locks and unfinished work, compressed. */
    public Source heapPart() {
        return heapPart;
    }

    /** What the finished items take, as the backup says. */
    public Usage finished() {
        return finished;
    }

    /** Returns the next finished item. After the last, it checks the end of the backup, and must not be called again. */
    Optional<WorkItem> nextFinished() throws IOException {
        if (wrapper.isEmpty()) {
            return Optional.empty();
        }
        CopyingDecoder in = wrapper.get();
        if (rowsLeft-- == 0) {
            in.finish();
            return Optional.empty();
        }
        in.refusingUnknownFields();
        in.beginRow(BackupCopy.MAX_ROW);
        WorkItem row = RowSchemas.ITEM.codec().read(in);
        BackupCheck.require(
                row,
                row.status().isFinished() && row.endNumber() > 0 && in.highestNumber() <= CopyingDecoder.MAX_EXACT);
        return Optional.of(row);
    }

    /** The pieces of the wrapped backup, up to an empty one. */
    private static final class Chunks implements Source {
        private final CopyingDecoder in;
        private ByteArrayInputStream chunk = new ByteArrayInputStream(new byte[0]);
        private boolean ended;

        Chunks(CopyingDecoder in) {
            this.in = in;
        }

        @Override
        public int read(byte[] to, int from, int length) throws IOException {
            if (chunk.available() == 0 && !ended) {
                in.beginRow(BackupCopy.MAX_ROW);
                chunk = new ByteArrayInputStream(in.bytes());
                ended = chunk.available() == 0;
            }
            return chunk.read(to, from, length);
        }
    }

    /** Remembers what it took to learn a backup's version, because a plain one is needed from its first byte. */
    private static final class Replay {
        /** A few kilobytes are enough for every real backup. */
        private static final int MAX_BYTES = 1 << 20;

        private final Source packed;
        private final ByteArrayOutputStream recorded = new ByteArrayOutputStream();
        private boolean records = true;

        Replay(Source packed) {
            this.packed = packed;
        }

        int record(byte[] to, int from, int length) throws IOException {
            int count = packed.read(to, from, length);
            if (records && count > 0) {
                recorded.write(to, from, count);
                if (recorded.size() > MAX_BYTES) {
                    throw Decoder.malformed("it has no content");
                }
            }
            return count;
        }

        void stopRecording() {
            records = false;
        }

        Source fromBeginning() {
            ByteArrayInputStream first = new ByteArrayInputStream(recorded.toByteArray());
            return (to, from, length) ->
                    first.available() > 0 ? first.read(to, from, length) : packed.read(to, from, length);
        }
    }
}
