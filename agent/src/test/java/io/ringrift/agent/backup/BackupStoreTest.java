package io.ringrift.agent.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringrift.agent.state.ReplicatedState;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Arrays;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class BackupStoreTest {
    @TempDir
    private Path volume;

    private BackupStore store;

    @BeforeEach
    void open() {
        store = new BackupStore(volume.resolve("demo"));
    }

    private Path add(String group, int second, int keep) throws IOException {
        Instant time = Instant.ofEpochSecond(second);
        return store.add(Files.createFile(store.newPartial(time)), group, time, keep);
    }

    @Test
    void aSuccessorNeverPushesOutTheBackupsOfALostGroup() throws IOException {
        Path lost = add("1-aa", 1, 2);
        add("1-bb", 2, 2);
        Path older = add("1-bb", 3, 2);
        Path newest = add("1-bb", 4, 2);

        assertThat(store.backups()).containsExactly(newest, older, lost);
    }

    @Test
    void theNewBackupStaysEvenIfTheClockWentBack() throws IOException {
        add("1-aa", 9, 1);
        Path added = add("1-aa", 1, 1);

        assertThat(store.backups()).containsExactly(added);
    }

    @Test
    void anAbandonedDownloadIsNoBackupAndIsRemovedLater() throws IOException {
        Path partial = Files.createFile(store.newPartial(Instant.now()));
        store.newPartial(Instant.now());
        assertThat(partial).exists();
        assertThat(store.finishedFiles()).isEmpty();

        store.newPartial(Instant.now().plusSeconds(7_200));
        assertThat(partial).doesNotExist();
    }

    @Test
    void aLargeDownloadIsSyncedWhileItArrives() throws IOException {
        Path partial = store.newPartial(Instant.now());
        Path events = volume.resolve("events.jfr");

        try (Recording recording = new Recording()) {
            recording.enable("jdk.FileForce").withoutThreshold();
            recording.start();
            BackupStore.write(new ByteArrayInputStream(new byte[20 << 20]), partial);
            recording.dump(events);
        }

        assertThat(partial).hasSize(20 << 20);
        assertThat(RecordingFile.readAllEvents(events))
                .filteredOn(sync -> partial.toString().equals(sync.getString("path")))
                .hasSize(3);
    }

    @Test
    void aBrokenDownloadIsNotBlamedOnTheClaim() throws IOException {
        InputStream broken = InputStream.nullInputStream();
        broken.close();

        assertThatThrownBy(() -> BackupStore.write(broken, store.newPartial(Instant.now())))
                .isInstanceOf(IOException.class)
                .hasMessage("Stream closed");
    }

    @Test
    void everyCutIsDamageButAReadErrorIsNot() throws IOException {
        byte[] whole = new ReplicatedState().backup().next();
        Path file = Files.write(volume.resolve("backup.gz"), whole);
        assertThat(BackupStore.verify(file)).isFalse();

        for (int length = 0; length < whole.length; length++) {
            Files.write(file, Arrays.copyOf(whole, length));
            assertThatThrownBy(() -> BackupStore.verify(file)).isInstanceOf(BackupStore.DamagedException.class);
        }
        assertThatThrownBy(() -> BackupStore.verify(volume))
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(BackupStore.DamagedException.class);
    }
}
