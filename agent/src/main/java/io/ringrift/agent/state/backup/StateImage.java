package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.DeferredBytes;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.NewerFormatException;
import io.ringrift.agent.state.codec.Source;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.dedup.Deduplicator;
import io.ringrift.agent.state.finished.Archive;
import io.ringrift.agent.state.finished.FinishedItem;
import io.ringrift.agent.state.finished.FinishedRows;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.tables.Tables;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/**
 * All that a snapshot holds: a head, and then the tables. A backup is a snapshot with an empty head.
 *
 * @param down the nodes that were last reported as FAILED or LEFT
 * @param newestKind the highest kind of entry that was applied
 * @param begun whether a leader has begun, and has proposed nothing yet
 */
public record StateImage(
        long epoch,
        Optional<String> holder,
        long nowMillis,
        Set<String> down,
        Deduplicator deduplicator,
        Restoring restoring,
        int newestKind,
        boolean begun,
        Tables tables) {

    /** An image whose tables are still empty, and the version in which they follow. */
    record Head(int version, StateImage image) {}

    /** Captures a snapshot without its checksum. It is encoded later, while the state goes on changing. */
    public DeferredBytes snapshot(Encoder.Each<FinishedItem> finished) {
        return DeferredBytes.of(out -> write(out, tables.limit(), true, finished, List.of()));
    }

    /** Captures a backup in the same way. It has no limit, because that belongs to the voters, and no archive. Its sweeps count the {@code lost} items as deleted. */
    public static DeferredBytes backup(Tables tables, long nowMillis, List<FinishedItem> lost) {
        StateImage image = new StateImage(
                0,
                Optional.empty(),
                nowMillis,
                Set.of(),
                new Deduplicator(),
                Restoring.NONE,
                EntryKinds.FIRST,
                false,
                tables);
        return DeferredBytes.of(out -> image.write(out, Budget.MAX_BYTES, false, FinishedRows::writeWhole, lost));
    }

    /**
     * Reads a whole snapshot.
     *
     * @param newest the highest version that may come
     * @throws IOException if it is damaged, or no snapshot
     */
    public static StateImage read(Decoder in, int newest, Archive archive) throws IOException {
        Head head = readHead(in, newest);
        head.image().tables().work.use(archive);
        for (TableReader table : head.image().tables().rows(head.version())) {
            table.head().read(in);
            for (long left = in.number(); left > 0; left--) {
                table.row().read(in);
            }
        }
        in.finish();
        return head.image();
    }

    /** Reads an unpacked backup, and fails if it is beyond the limits. */
    static Tables readBackup(Source source, Backup.Limits limits) throws IOException {
        Tables tables =
                read(new Decoder(source), limits.version(), Archive.inHeap()).tables();
        limits.requireState(tables.bytes());
        return tables;
    }

    static Head readHead(Decoder in, int newest) throws IOException {
        int version = in.tag();
        if (version < Formats.PLAIN || version > newest) {
            String what = "a snapshot of version " + version + ", and " + newest + " is known";
            // A version of three digits is damage, not a later release.
            throw version > newest && version < 100 ? new NewerFormatException(what) : Decoder.malformed(what);
        }
        long epoch = in.number();
        Optional<String> holder = in.optionalText();
        long now = in.number();
        Set<String> down = new TreeSet<>(in.texts());
        Deduplicator deduplicator = new Deduplicator();
        deduplicator.read(in);
        Restoring restoring = Restoring.read(in);
        boolean plain = version == Formats.PLAIN;
        Tables tables = new Tables();
        tables.limit(plain ? Budget.MAX_BYTES : in.number());
        boolean begun = !plain && in.flag();
        return new Head(
                version,
                new StateImage(
                        epoch, holder, now, down, deduplicator, restoring, restoring.newestKind(), begun, tables));
    }

    /** Uses the lowest version that can hold all of it. */
    private void write(
            Encoder out, long limit, boolean withCordons, Encoder.Each<FinishedItem> finished, List<FinishedItem> lost)
            throws IOException {
        int ofLimit = limit == Budget.MAX_BYTES ? Formats.PLAIN : Formats.LEASES;
        int version = Math.max(ofLimit, Math.max(tables.version(withCordons), deduplicator.version()));
        out.tag(version).number(epoch).optional(holder).number(nowMillis).texts(down);
        deduplicator.write(out);
        restoring.write(out, newestKind);
        if (version > Formats.PLAIN) {
            out.number(limit).flag(begun);
        }
        tables.write(out, version, withCordons, finished, lost);
    }
}
