package io.ringrift.agent.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.PeerPlan;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three real peers on volumes of 64 MiB each, and values of half a megabyte. */
@Tag("slow")
class BoundedDiskTest {
    private static final int MEBIBYTES = 64;

    @TempDir
    private Path root;

    private final List<SmallDisk> disks = new ArrayList<>();
    private RealPeers cluster;
    private PeerId leader;

    @BeforeEach
    void start() throws Exception {
        for (PeerId voter : RealPeers.VOTERS) {
            disks.add(SmallDisk.mount(root.resolve(voter.toString()), MEBIBYTES));
        }
        cluster = new RealPeers(root, voter -> System::currentTimeMillis);
        lead();
    }

    @AfterEach
    void stop() throws Exception {
        if (cluster != null) {
            cluster.close();
        }
        for (SmallDisk disk : disks) {
            disk.close();
        }
    }

    @Tag("long")
    @Test
    void oneKeyCanBeWrittenForEver() throws Exception {
        write(400);

        for (PeerId voter : RealPeers.VOTERS) {
            assertThat(bytes(voter)).isLessThan(40L << 20);
            awaitVersion(voter, 400);
        }
    }

    /** What it lacks was purged long ago: the leader's disk does not wait for it. */
    @Test
    void aVoterThatWasAwayIsGivenASnapshot() throws Exception {
        PeerId away = follower();
        write(10);
        cluster.peers.get(away).close();
        write(200);

        startAgain(away);

        awaitVersion(away, 210);
        assertThat(files(away, "tmp")).isEmpty();
    }

    @Test
    void aDamagedSnapshotCostsNothingWhereAnOlderOneAndTheLogAreThere() throws Exception {
        PeerId voter = follower();
        write(80);
        awaitVersion(voter, 80);
        cluster.peers.get(voter).close();
        List<Path> snapshots = snapshots(voter);
        assertThat(snapshots).hasSize(2);
        damage(snapshots.getFirst());

        startAgain(voter);

        awaitVersion(voter, 80);
        write(80);
        awaitVersion(voter, 160);
    }

    @Test
    void aPeerWhoseOnlySnapshotsAreDamagedSaysSo() throws Exception {
        PeerId voter = follower();
        write(80);
        awaitVersion(voter, 80);
        cluster.peers.get(voter).close();
        for (Path snapshot : snapshots(voter)) {
            damage(snapshot);
        }

        assertThat(catchThrowable(() -> startAgain(voter)))
                .hasStackTraceContaining("is damaged")
                .hasStackTraceContaining("the log no longer has its entries");
    }

    @Test
    void whatAKilledProcessLeftIsRemoved() throws Exception {
        PeerId voter = follower();
        write(1);
        awaitVersion(voter, 1);
        cluster.peers.get(voter).close();
        Path group = group(voter);
        Files.write(group.resolve("sm/snapshot.1_77.writing"), new byte[1 << 20]);
        Files.createDirectories(group.resolve("tmp/snapshot-of-a-leader"));
        Files.write(group.resolve("tmp/snapshot-of-a-leader/snapshot.1_78"), new byte[1 << 20]);

        startAgain(voter);

        assertThat(files(voter, "sm")).noneMatch(file -> file.toString().endsWith(".writing"));
        assertThat(files(voter, "tmp")).isEmpty();
        awaitVersion(voter, 1);
    }

    private void write(int times) throws Exception {
        byte[] value = new byte[500_000];
        Arrays.fill(value, (byte) 'x');
        byte[] put = StateRequest.of(new Command.PutKey("one", value, OptionalLong.empty()))
                .encode();
        for (int i = 0; i < times; i++) {
            cluster.peers
                    .get(leader)
                    .propose(ReplicatedState.batch(1, System.currentTimeMillis(), List.of(put)))
                    .toCompletableFuture()
                    .get(20, TimeUnit.SECONDS);
        }
    }

    private void lead() throws Exception {
        leader = cluster.awaitLeader();
        cluster.peers
                .get(leader)
                .propose(ReplicatedState.begin(1, leader.nodeId()))
                .toCompletableFuture()
                .get(20, TimeUnit.SECONDS);
    }

    private PeerId follower() {
        return RealPeers.VOTERS.stream()
                .filter(voter -> !voter.equals(leader))
                .findFirst()
                .orElseThrow();
    }

    private void startAgain(PeerId voter) throws IOException {
        cluster.peers.put(voter, cluster.peer(voter, PeerPlan.Way.RESUME));
    }

    private void awaitVersion(PeerId voter, long version) {
        await(voter + " has version " + version)
                .atMost(RealPeers.PATIENCE)
                .until(
                        () -> cluster.peers
                                .get(voter)
                                .read(state -> state.read(new Command.GetKey("one"), OptionalLong.empty())),
                        answer -> answer instanceof Answer.Value found
                                && found.value().version() == version);
    }

    private static void damage(Path file) throws IOException {
        byte[] content = Files.readAllBytes(file);
        content[content.length / 2] ^= 1;
        Files.write(file, content);
    }

    private Path group(PeerId voter) throws IOException {
        try (Stream<Path> entries = Files.list(root.resolve(voter.toString()).resolve("raft"))) {
            return entries.filter(Files::isDirectory).findFirst().orElseThrow();
        }
    }

    /** The newest first. */
    private List<Path> snapshots(PeerId voter) throws IOException {
        return files(voter, "sm").stream()
                .filter(file -> file.getFileName().toString().matches("snapshot\\.\\d+_\\d+"))
                .sorted(Comparator.comparingLong(BoundedDiskTest::index).reversed())
                .toList();
    }

    private static long index(Path snapshot) {
        return Long.parseLong(snapshot.toString().replaceAll(".*_", ""));
    }

    private List<Path> files(PeerId voter, String directory) throws IOException {
        Path in = group(voter).resolve(directory);
        if (!Files.exists(in)) {
            return List.of();
        }
        try (Stream<Path> files = Files.walk(in)) {
            return files.filter(Files::isRegularFile).toList();
        }
    }

    private long bytes(PeerId voter) throws IOException {
        long bytes = 0;
        try (Stream<Path> files = Files.walk(group(voter))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                bytes += Files.size(file);
            }
        }
        return bytes;
    }
}
