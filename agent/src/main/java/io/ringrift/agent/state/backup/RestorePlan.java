package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.codec.CopyingDecoder;
import io.ringrift.agent.state.codec.Decoder;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.Pieces;
import io.ringrift.agent.state.codec.Source;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Formats;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.LongStream;

/**
 * Turns an uploaded backup into the commands that restore it. On the way it raises every key version, lock token and
 * work sequence above all that a lost group can have granted. The voters only see another backup, so those of every
 * version make the same state of it. Not thread-safe.
 */
public final class RestorePlan {
    /** A piece is copied about ten times on its way into the log. */
    private static final int PIECE = 128 << 10;

    /** Leaves room for years of writes below the largest number that JSON parsers read exactly. */
    private static final long MAX_COUNTER = CopyingDecoder.MAX_EXACT - (1L << 48);

    private final Queue<byte[]> upload;
    private final long counter;
    private final int version;
    private final RestoreNeeds needs;
    private final BackupCheck check;
    private Optional<Backup> copy = Optional.empty();
    private byte[] unsent = new byte[0];
    private boolean ended;

    private RestorePlan(Queue<byte[]> upload, long counter, BackupCopy survey, RestoreNeeds needs, BackupCheck check) {
        this.check = check;
        this.upload = upload;
        this.counter = counter;
        this.version = survey.version();
        this.needs = needs;
    }

    /**
     * Reads the whole backup, with little memory.
     *
     * @param upload the parts of the backup; {@link #next} removes those that it has read
     * @param nowMillis this agent's clock, in milliseconds since 1970
     * @param room this agent's {@link StateMemory#roomBytes room}; only a plan whose needs fit it may be carried out
     * @throws IOException if it is damaged, or no backup
     */
    public static RestorePlan of(Queue<byte[]> upload, long nowMillis, long room) throws IOException {
        List<byte[]> parts = List.copyOf(upload);
        long uploaded = parts.stream().mapToLong(part -> part.length).sum();
        long[] unpacked = {0};
        Encoder out = new Encoder((bytes, from, length) -> unpacked[0] += length);
        BackupCheck check = new BackupCheck(Backup.largest(room));
        BackupCopy survey = new BackupCopy(Pieces.source(parts), out, MAX_COUNTER, check);
        while (survey.copyNext()) {
            RestoreNeeds soFar = new RestoreNeeds(0, unpacked[0], survey.heapBytes(), 0);
            if (soFar.isBeyondEveryLimit()) {
                return new RestorePlan(upload, 0, survey, soFar, check);
            }
        }
        out.finish();
        long heap = survey.heapBytes() + check.finish();
        long counter = counter(survey.highestCounter(), survey.takenMillis(), nowMillis);
        // Compressing takes time. A backup that is refused anyway gets a generous guess.
        long packed = new RestoreNeeds(uploaded, unpacked[0], heap, 0).fits(room)
                ? Math.max(uploaded, packedBytes(copy(Pieces.source(parts), counter)))
                : Math.max(uploaded, Math.min(unpacked[0], uploaded * 3 / 2));
        return new RestorePlan(
                upload, counter, survey, new RestoreNeeds(packed, unpacked[0], heap, check.typeBytes()), check);
    }

    /**
     * Nobody knows what a lost group has granted, nor which backups it has restored. But no group counts faster than
     * once a microsecond, so every counter stays below the time in microseconds, and a restore may start from there.
     */
    static long counter(long highest, long takenMillis, long nowMillis) throws IOException {
        long millis = LongStream.of(takenMillis, nowMillis)
                .filter(time -> time < MAX_COUNTER / 1_000)
                .max()
                .orElse(0);
        if (highest >= MAX_COUNTER - millis) {
            throw Decoder.malformed("a version or token of " + highest
                    + ", which is too high: a restore raises it, and it must stay below 2^53");
        }
        // A counter is ahead of the time only if a clock is or was wrong. The jump then still grows with the time.
        return highest < millis * 1_000 ? millis * 1_000 : highest + millis;
    }

    private static Backup copy(Source packed, long counter) throws IOException {
        return new Backup(out -> new BackupCopy(packed, out, counter, BackupCheck.none())::copyNext);
    }

    private static long packedBytes(Backup backup) throws IOException {
        long bytes = 0;
        for (byte[] part = backup.next(); part.length > 0; part = backup.next()) {
            bytes += part.length;
        }
        return bytes;
    }

    BackupCheck check() {
        return check;
    }

    long counter() {
        return counter;
    }

    public RestoreNeeds needs() {
        return needs;
    }

    /** An empty first piece. While a restore is under way, the leader does not lower the limit of the state. */
    public Command opening(long id) {
        return piece(id, 0, false, new byte[0]);
    }

    /** Compresses the next piece, which takes some milliseconds. */
    public Command next(long id, int number) throws IOException {
        if (copy.isEmpty()) {
            copy = Optional.of(copy(Pieces.draining(upload), counter));
        }
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.writeBytes(unsent);
        while (!ended && bytes.size() <= PIECE) {
            byte[] part = copy.orElseThrow().next();
            bytes.writeBytes(part);
            ended = part.length == 0;
        }
        byte[] all = bytes.toByteArray();
        int length = Math.min(PIECE, all.length);
        unsent = Arrays.copyOfRange(all, length, all.length);
        return piece(id, number, isComplete(), Arrays.copyOf(all, length));
    }

    /** Whether {@link #next} has returned the last piece. */
    public boolean isComplete() {
        return ended && unsent.length == 0;
    }

    /** Takes the oldest command that is large enough, because more versions read it. */
    private Command piece(long id, int number, boolean last, byte[] content) {
        if (version > Formats.CORDONS) {
            return new Command.RestoreVersioned(version, id, number, last, content);
        }
        if (version > Formats.LEASES) {
            return new Command.RestoreVersion3(id, number, last, content);
        }
        if (version > Backup.LARGE.version() || needs.largest() > Backup.LARGE.state()) {
            return new Command.RestoreAny(id, number, last, content);
        }
        return needs.packed() > Backup.FIRST.packed() || needs.unpacked() > Backup.FIRST.unpacked()
                ? new Command.RestoreLarge(id, number, last, content)
                : new Command.Restore(id, number, last, content);
    }
}
