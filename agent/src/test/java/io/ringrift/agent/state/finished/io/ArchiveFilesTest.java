package io.ringrift.agent.state.finished.io;

import static io.ringrift.agent.state.ArchivingLeader.MIB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringrift.agent.state.ArchivingLeader;
import io.ringrift.agent.state.Checkpoint;
import io.ringrift.agent.state.Replica;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.backup.Backup;
import io.ringrift.agent.state.backup.StateHeap;
import io.ringrift.agent.state.finished.UnreadableRowException;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.QueueCommands.Filter;
import io.ringrift.agent.state.model.SlowSteps;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ArchiveFilesTest {
    @TempDir
    private Path directory;

    private boolean isOnlyCopy = true;
    private ArchiveFiles files;
    private ArchivingLeader queue;
    private byte[] stored;

    @BeforeEach
    void start() throws IOException {
        files = open();
        files.resume();
        queue = new ArchivingLeader(new Replica(StateHeap.unlimited(), SlowSteps.DIRECT, files), 0);
    }

    private ArchiveFiles open() {
        ArchiveFiles opened = new ArchiveFiles(() -> 0, () -> isOnlyCopy);
        opened.use(directory);
        return opened;
    }

    private void run(String type, int from, int to, int bytes) {
        for (int i = from; i < to; i++) {
            queue.add(type + i, type);
            queue.run(type, 1, bytes);
        }
    }

    private void snapshot() throws IOException {
        Checkpoint checkpoint = queue.replica.state.checkpoint();
        ArchiveFiles.Mark mark = files.mark();
        Set<ArchiveFile> needed = files.store(checkpoint.finished(), mark);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        checkpoint.content().writeTo(out::write);
        stored = out.toByteArray();
        files.deleteUnless(needed, mark);
    }

    private ReplicatedState restart() throws IOException {
        files.suspend();
        files = open();
        ReplicatedState state = new ReplicatedState(StateHeap.unlimited(), SlowSteps.DIRECT, files);
        state.readSnapshot(new ByteArrayInputStream(stored)::read);
        files.resume();
        return state;
    }

    private List<Path> paths() throws IOException {
        try (Stream<Path> all = Files.list(directory)) {
            return all.sorted().toList();
        }
    }

    @Test
    void aSnapshotNamesTheFilesAndGivesTheSameStateAgain() throws IOException {
        run("large", 0, 30, 300_000);
        queue.sweep("s", "small", 1, 50);
        queue.run("small", 5, 20);
        snapshot();
        byte[] whole = queue.replica.snapshot();
        List<Path> named = paths();
        run("later", 0, 30, 300_000);
        files.awaitRoom();

        assertThat(stored.length).isLessThan(10_000);
        assertThat(Replica.snapshot(restart())).isEqualTo(whole);
        assertThat(paths()).containsAll(named);
    }

    @Test
    void aFewSurvivorsOfAFloodKeepNeitherItsSpaceNorItsFiles() throws IOException {
        for (int round = 0; round < 30; round++) {
            run("rare", round, round + 1, 10);
            run("flood", round * 10, round * 10 + 10, 400_000);
            snapshot();
        }

        assertThat(files.bytes()).isLessThan(30 * MIB);
        assertThat(paths()).hasSizeLessThan(22);
        assertThat(Replica.text(queue.replica.work("rare0").outcome())).isEqualTo("\"xxxxxxxxxx\"");
    }

    @Test
    void aBackupKeepsTheFilesThatItHasYetToRead() throws IOException {
        run("flood", 0, 50, 400_000);
        snapshot();
        byte[] then = Replica.backup(queue.replica.state);
        Backup begun = queue.replica.state.backup();

        run("flood", 50, 150, 400_000);
        snapshot();

        assertThat(Replica.backup(begun)).isEqualTo(then);
    }

    @Test
    void noChangedByteOfAFileIsReadAsAResult() throws IOException {
        run("a", 0, 1, 10);
        run("b", 0, 1, 2_100);
        snapshot();
        byte[] whole = queue.replica.snapshot();
        Path file = paths().getFirst();
        byte[] sound = Files.readAllBytes(file);
        int refused = 0;
        java.util.logging.Logger quiet = java.util.logging.Logger.getLogger(OpenFiles.class.getName());
        quiet.setLevel(java.util.logging.Level.OFF);

        for (int at = 0; at < sound.length; at++) {
            byte[] damaged = sound.clone();
            damaged[at] ^= 1;
            Files.write(file, damaged);
            try {
                assertThat(Replica.snapshot(restart())).isEqualTo(whole);
            } catch (UnreadableRowException reported) {
                assertThat(reported).hasMessageContaining(file.toString());
                assertThat(files.isDamaged()).isTrue();
                refused++;
            }
        }

        quiet.setLevel(null);
        assertThat(refused).isGreaterThan(2_100);
    }

    @Test
    void aMissingFileIsFoundAtTheStart() throws IOException {
        run("a", 0, 1, 10);
        snapshot();
        Files.delete(paths().getFirst());

        restart();

        assertThat(files.isDamaged()).isTrue();
    }

    @Test
    void onlyALoneVoterGoesOnAfterACommandThatNeedsADamagedRow() throws IOException {
        run("a", 0, 1, 10);
        snapshot();
        Files.write(paths().getFirst(), new byte[100]);

        assertThat(Replica.code(queue.ask(new Command.DeleteWork("a0")))).isEqualTo(Answer.Code.UNREADABLE);
        isOnlyCopy = false;
        assertThatThrownBy(() -> queue.ask(new Command.DeleteWork("a0"))).isInstanceOf(UnreadableRowException.class);

        queue.ask(new QueueCommands.Bulk(QueueCommands.Action.DELETE, List.of("a0"), Filter.of(""), Optional.empty()));
        assertThat(queue.has("a0")).isFalse();
    }

    @Test
    void rowsThatCannotBeWrittenStayReadableUntilTheyCanBe() throws IOException {
        Files.delete(directory);
        run("a", 0, 30, 400_000);

        assertThatThrownBy(files::awaitRoom).isInstanceOf(IOException.class);
        byte[] whole = queue.replica.snapshot();

        Files.createDirectory(directory);
        snapshot();
        assertThat(Replica.snapshot(restart())).isEqualTo(whole);
    }
}
