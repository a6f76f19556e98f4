package io.ringrift.agent.state.backup;

import static io.ringrift.agent.state.Replica.code;
import static io.ringrift.agent.state.Replica.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringrift.agent.state.Replica;
import io.ringrift.agent.state.codec.Pieces;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.tables.Tables;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What is no backup changes nothing. */
@Tag("slow")
class BackupTest {
    /** Of an agent with more memory than usual. */
    private static final long HEAP = 256 << 20;

    private final Replica replica = new Replica();

    private Answer restore(byte[] backup) {
        int half = backup.length / 2;
        replica.ask(new Command.Restore(7, 0, false, Arrays.copyOf(backup, half)));
        return replica.ask(new Command.Restore(7, 1, true, Arrays.copyOfRange(backup, half, backup.length)));
    }

    private Answer put(String key, String value) {
        return replica.ask(new Command.PutKey(key, json(value), OptionalLong.empty()));
    }

    private String get(String key) {
        return replica.ask(new Command.GetKey(key)) instanceof Answer.Value(var value)
                ? new String(value.value())
                : "none";
    }

    /** What compresses badly makes a backup that the first version's command does not take. */
    @ParameterizedTest
    @ValueSource(ints = {EntryKinds.FIRST, EntryKinds.USUAL})
    void everyStateThatWasAcceptedCanBeBackedUpAndRestored(int kind) throws IOException {
        replica.writing(kind);
        Random random = new Random(1);
        int keys = 0;
        while (put("k" + keys, noise(random)) instanceof Answer.Version) {
            keys++;
        }
        byte[] backup = Replica.backup(replica.state);
        assertThat(backup.length).isGreaterThan(16 << 20);
        assertThat(Replica.plan(backup).next(1, 0))
                .isInstanceOf(kind == EntryKinds.FIRST ? Command.RestoreLarge.class : Command.RestoreVersioned.class);
        assertThat(needs(backup).isBeyondUsualLimit()).isFalse();
        long before = replica.state.bytes();
        replica.ask(new Command.DeleteKey("k0", OptionalLong.empty()));

        assertThat(restoreAll(replica, backup)).isEqualTo(new Answer.Done());
        assertThat(replica.state.bytes()).isEqualTo(before);
        assertThat(replica.state.sizes()).containsEntry("keys", (long) keys);
    }

    private static byte[] backup(Tables tables) {
        return Replica.backup(Backup.of(StateImage.backup(tables, 0, List.of())));
    }

    private static RestoreNeeds needs(byte[] backup) throws IOException {
        return Replica.plan(backup).needs();
    }

    private static Answer restoreAll(Replica at, byte[] backup) throws IOException {
        return at.restore(Replica.plan(backup));
    }

    /** Keys that take more bytes than they have characters, and as much finished work as is kept besides. */
    @Tag("long")
    @Test
    void asMuchAsTheVotersHaveMemoryForCanBeBackedUpAndRestored() throws IOException {
        replica.writing(EntryKinds.FIRST);
        long limit = StateMemory.roomBytes(HEAP);
        assertThat(limit).isGreaterThan(Budget.MAX_BYTES);
        replica.ask(new Command.LimitState(limit));
        for (int i = 0; i < 40; i++) {
            replica.add("done-" + i, 50);
            replica.claim("n1", 1);
            replica.ask(new Command.StartWork("done-" + i, "n1"));
            replica.ask(new Command.CompleteWork("done-" + i, "n1", json("1".repeat(1_000_000))));
        }
        String suffix = "\u8a9e".repeat(500);
        int keys = 0;
        while (put(keys + suffix, "1") instanceof Answer.Version) {
            keys++;
        }
        assertThat(replica.state.bytes()).isGreaterThan(limit);
        byte[] backup = Replica.backup(replica.state);
        assertThat(needs(backup).isBeyondUsualLimit()).isTrue();
        assertThat(needs(backup).fits(limit)).isTrue();

        Replica other = new Replica().writing(EntryKinds.FIRST);
        assertThat(code(restoreAll(other, backup))).as("no room there").isEqualTo(Answer.Code.INVALID_REQUEST);
        assertThat(other.state.sizes()).containsEntry("keys", 0L);
        other.ask(new Command.LimitState(limit));
        assertThat(restoreAll(other, backup)).isEqualTo(new Answer.Done());

        assertThat(other.state.bytes()).isEqualTo(replica.state.bytes());
        assertThat(other.state.sizes()).containsEntry("keys", (long) keys);
    }

    /** Whatever was read of it before the last piece came. */
    @Test
    void piecesOfAnySizeMakeTheSameState() throws IOException {
        Random random = new Random(2);
        for (int i = 0; i < 400; i++) {
            put("k" + i, "\"" + "v".repeat(random.nextInt(9_000)) + random.nextLong() + "\"");
            replica.add("w" + i, i);
        }
        put("long", noise(random));
        replica.ask(new Command.AcquireLock("l", "me", 60_000));
        byte[] backup = Replica.backup(replica.state);
        Backup.Limits limits = Backup.Limits.of(Budget.MAX_BYTES, Formats.NEWEST_IN_HEAP);
        byte[] wanted =
                backup(StateImage.readBackup(Backup.unpack(Pieces.source(List.of(backup)), Long.MAX_VALUE), limits));

        for (int most : new int[] {300, 5_000, 70_000, 200_000, backup.length}) {
            EarlyRestore early = new EarlyRestore();
            for (int from = 0, to; from < backup.length; from = to) {
                to = Math.min(backup.length, from + 1 + random.nextInt(most));
                early.add(Arrays.copyOfRange(backup, from, to), limits, Long.MAX_VALUE);
            }
            assertThat(early.end(limits)).isTrue();
            assertThat(early.state())
                    .as("pieces of up to %d bytes", most)
                    .isPresent()
                    .get()
                    .satisfies(read -> assertThat(backup(read)).isEqualTo(wanted));
        }
    }

    @Test
    void aSmallBackupIsRestoredAsEveryVersionReadsIt() throws IOException {
        replica.writing(EntryKinds.FIRST);
        put("a", "1");
        byte[] backup = Replica.backup(replica.state);

        assertThat(Replica.plan(backup).next(1, 0)).isInstanceOf(Command.Restore.class);
    }

    @Test
    void whatNoStateMayHoldIsFoundBeforeItIsInTheLog() {
        byte[] bomb = bomb();

        assertThatThrownBy(() -> needs(bomb)).isInstanceOf(IOException.class);
    }

    private static String noise(Random random) {
        StringBuilder text = new StringBuilder("\"");
        random.ints(400_000, ' ' + 3, 0x7F).filter(letter -> letter != '\\').forEach(text::appendCodePoint);
        return text.append('"').toString();
    }

    private static byte[] bomb() {
        var bomb = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bomb)) {
            byte[] zeros = new byte[1 << 20];
            for (int i = 0; i < 100; i++) {
                out.write(zeros);
            }
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        return bomb.toByteArray();
    }

    @Test
    void whatIsDamagedCutOrMadeToGrowIsRefusedAndChangesNothing() throws IOException {
        put("a", "1");
        byte[] backup = Replica.backup(replica.state);
        put("a", "2");
        long bytes = replica.state.sizes().get("bytes");
        for (int at = 12; at < backup.length; at++) {
            byte[] damaged = backup.clone();
            damaged[at] ^= (byte) 0xFF;
            assertThat(code(restore(damaged))).as("byte " + at).isEqualTo(Answer.Code.INVALID_REQUEST);
        }
        assertThat(code(restore(Arrays.copyOf(backup, backup.length - 9)))).isEqualTo(Answer.Code.INVALID_REQUEST);
        assertThat(code(restore(bomb()))).isEqualTo(Answer.Code.INVALID_REQUEST);
        assertThat(get("a")).isEqualTo("2");
        assertThat(replica.state.sizes()).containsEntry("bytes", bytes);
    }
}
