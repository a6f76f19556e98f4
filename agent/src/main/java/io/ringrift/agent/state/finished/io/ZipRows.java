package io.ringrift.agent.state.finished.io;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.finished.RowSource;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.tagged.RowSchemas;
import java.io.BufferedOutputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDateTime;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import java.util.zip.ZipOutputStream;

/**
 * Writes and reads rows in a zip file, which gives them an index and checksums. A row is one entry. The rest of a long
 * outcome is a second one, so that a brief list reads little.
 */
final class ZipRows {
    /** It is enough for the start of an error that brief lists show. */
    private static final int OUTCOME_START = 2_048;

    private static final int MAX_ENTRY = 8 << 20;
    private static final Pattern KEY = Pattern.compile("[0-9]{1,18}");
    private static final String REST = ".rest";
    private static final LocalDateTime NO_TIME = LocalDateTime.of(2000, 1, 1, 0, 0);

    private ZipRows() {}

    /** A row is read only when it is written. */
    record Row(long key, Supplier<WorkItem> content) {
        static Row of(long key, RowSource source) {
            return new Row(key, () -> source.read(key, true));
        }
    }

    /** Writes the file, and syncs it. Nothing is left of it after a failure. */
    static void write(Path file, List<Row> rows) throws IOException {
        boolean isWhole = false;
        try (FileOutputStream bytes = new FileOutputStream(file.toFile());
                ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(bytes, 64 << 10))) {
            for (Row row : rows) {
                write(zip, row.key(), row.content().get());
            }
            zip.finish();
            zip.flush();
            bytes.getFD().sync();
            isWhole = true;
        } finally {
            if (!isWhole) {
                Files.deleteIfExists(file);
            }
        }
    }

    private static void write(ZipOutputStream zip, long key, WorkItem row) throws IOException {
        byte[] outcome = row.outcome();
        int start = Math.min(outcome.length, OUTCOME_START);
        long restChecksum = checksum(outcome, start);
        // The names of entries have no checksum, so the row repeats its key and describes its rest.
        byte[] head = Encoder.bytes(out -> RowSchemas.ITEM
                .codec()
                .write(
                        out.number(key).number(outcome.length).number(restChecksum),
                        row.withOutcome(Arrays.copyOf(outcome, start))));
        add(zip, Long.toString(key), head, 0, checksum(head, 0));
        if (start < outcome.length) {
            add(zip, key + REST, outcome, start, restChecksum);
        }
    }

    private static void add(ZipOutputStream zip, String name, byte[] bytes, int from, long checksum)
            throws IOException {
        ZipEntry entry = new ZipEntry(name);
        entry.setMethod(ZipEntry.STORED);
        entry.setTimeLocal(NO_TIME);
        entry.setSize(bytes.length - from);
        entry.setCrc(checksum);
        zip.putNextEntry(entry);
        zip.write(bytes, from, bytes.length - from);
        zip.closeEntry();
    }

    static List<Long> keys(Path file) throws IOException {
        try (ZipFile zip = new ZipFile(file.toFile())) {
            return zip.stream()
                    .map(ZipEntry::getName)
                    .filter(KEY.asMatchPredicate())
                    .map(Long::valueOf)
                    .toList();
        }
    }

    /** @param whole if false, the row has only the start of its outcome */
    static WorkItem read(ZipFile zip, long key, boolean whole) throws IOException {
        ZipEntry entry = entry(zip, Long.toString(key));
        byte[] head = new byte[(int) Math.clamp(entry.getSize(), 0, MAX_ENTRY)];
        fill(zip, entry, head, 0, entry.getCrc());
        Decoder in = new Decoder(head);
        if (in.number() != key) {
            throw new ZipException("the entry " + key + " holds another row");
        }
        int length = in.number(MAX_ENTRY);
        long restChecksum = in.number();
        WorkItem row = RowSchemas.ITEM.codec().read(in);
        if (!whole || row.outcome().length == length) {
            return row;
        }
        byte[] outcome = Arrays.copyOf(row.outcome(), length);
        fill(zip, entry(zip, key + REST), outcome, row.outcome().length, restChecksum);
        return row.withOutcome(outcome);
    }

    private static ZipEntry entry(ZipFile zip, String name) throws IOException {
        return Optional.ofNullable(zip.getEntry(name)).orElseThrow(() -> new ZipException("it has no entry " + name));
    }

    private static void fill(ZipFile zip, ZipEntry entry, byte[] bytes, int from, long checksum) throws IOException {
        try (InputStream in = zip.getInputStream(entry)) {
            int length = bytes.length - from;
            if (in.readNBytes(bytes, from, length) < length || checksum(bytes, from) != checksum) {
                throw new ZipException("the checksum of the entry " + entry.getName() + " differs");
            }
        }
    }

    private static long checksum(byte[] bytes, int from) {
        CRC32 sum = new CRC32();
        sum.update(bytes, from, bytes.length - from);
        return sum.getValue();
    }
}
