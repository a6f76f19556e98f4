package io.ringrift.agent.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.PeerPlan;
import io.ringrift.agent.raft.RaftOrder;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.ratis.Peer;
import io.ringrift.agent.ratis.RaftHost;
import io.ringrift.agent.ratis.RealPeers;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import java.util.zip.CRC32C;
import org.apache.ratis.util.FileUtils;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A voter that was killed in the middle of a large entry starts again, and one whose log is damaged does not. */
@Tag("slow")
class OpenSegmentTest {
    private static final int LARGE = 200_000;
    private static final byte[] HEADER = "RaftLog1".getBytes(StandardCharsets.US_ASCII);

    /** How much longer than what is in it Ratis makes the file. */
    private static final int PREALLOCATED = 1 << 20;

    @TempDir
    private Path root;

    @Test
    void aVoterStartsWithoutTheEntryThatItWasKilledIn() throws Exception {
        try (RealPeers group = new RealPeers(root, voter -> System::currentTimeMillis)) {
            PeerId leader = group.awaitLeader();
            Path segment = stoppedAfter(group, leader, "whole", "torn");
            byte[] written = Files.readAllBytes(segment);

            // Killed when half of the last entry was in the file. Unlike a stop, a kill takes no snapshot.
            FileUtils.deleteFully(segment.getParent().resolveSibling("sm"));
            leave(segment, written, written.length - LARGE / 2);
            Peer again = group.peer(leader, PeerPlan.Way.RESUME);
            group.peers.put(leader, again);
            assertThat(Files.size(segment)).isBetween((long) LARGE, (long) written.length - LARGE);

            RealPeers.VOTERS.stream().filter(voter -> !voter.equals(leader)).forEach(voter -> resume(group, voter));
            await().atMost(RealPeers.PATIENCE).until(() -> holds(again, "whole") && holds(again, "torn"));
        }
    }

    @Test
    void damageBeforeTheEndIsLeftForRatisToRefuse() throws Exception {
        try (RealPeers group = new RealPeers(root, voter -> System::currentTimeMillis)) {
            PeerId leader = group.awaitLeader();
            Path segment = stoppedAfter(group, leader, "first", "last");
            byte[] damaged = Files.readAllBytes(segment);
            damaged[damaged.length - LARGE / 2] ^= 1;
            leave(segment, damaged, damaged.length);

            RaftHost host = new RaftHost(
                    group.directory(leader), (plan, addresses, changed, failed) -> group.peer(leader, plan.way()));
            AtomicReference<RaftReport> said = new AtomicReference<>(RaftReport.off());
            host.follow(said::set);
            try {
                host.carryOut(new RaftOrder.OpenDisk());
                host.carryOut(new RaftOrder.Run(Optional.of(
                        new PeerPlan(leader, 1, RealPeers.VOTERS, PeerPlan.Way.RESUME, RaftProfile.THROTTLED))));
                await().atMost(RealPeers.PATIENCE)
                        .untilAsserted(() -> assertThat(said.get().trouble())
                                .hasValueSatisfying(why -> assertThat(why)
                                        .startsWith("The Raft peer failed to start: Log entry corrupted")));
            } finally {
                host.close();
            }
            assertThat(Files.size(segment)).isEqualTo(damaged.length + PREALLOCATED);
        }
    }

    /** One checksum in 256 ends with a zero, which looks like the preallocated rest of the file. */
    @Test
    void aDamagedLastEntryWhoseChecksumEndsWithZeroIsKept() throws IOException {
        byte[] damaged = segmentWhoseChecksumEndsWithZero();
        damaged[HEADER.length + 1] ^= 1;
        Path segment = root.resolve("segment");
        leave(segment, damaged, damaged.length);

        OpenSegment.cutHalfWritten(segment);

        assertThat(segment).hasSize(damaged.length + PREALLOCATED);
    }

    @Test
    void anEntryIsCutWhereverItsWriteEnded() throws IOException {
        byte[] whole = segmentWhoseChecksumEndsWithZero();
        Path segment = root.resolve("segment");
        for (int written = HEADER.length + 1; written <= whole.length; written++) {
            leave(segment, whole, written);

            OpenSegment.cutHalfWritten(segment);

            assertThat(segment)
                    .as("after %d bytes", written)
                    .hasSize(written < whole.length - 1 ? HEADER.length : whole.length + PREALLOCATED);
        }
    }

    private static byte[] segmentWhoseChecksumEndsWithZero() {
        for (int value = 0; ; value++) {
            byte[] entry = ByteBuffer.allocate(5).put((byte) 4).putInt(value).array();
            CRC32C checksum = new CRC32C();
            checksum.update(entry);
            if (Long.numberOfTrailingZeros(checksum.getValue()) == Byte.SIZE) {
                return ByteBuffer.allocate(HEADER.length + entry.length + Integer.BYTES)
                        .put(HEADER)
                        .put(entry)
                        .putInt((int) checksum.getValue())
                        .array();
            }
        }
    }

    private static void leave(Path segment, byte[] content, int written) throws IOException {
        Files.write(segment, Arrays.copyOf(content, written));
        try (RandomAccessFile file = new RandomAccessFile(segment.toFile(), "rw")) {
            file.setLength(content.length + PREALLOCATED);
        }
    }

    /** Writes these keys, stops everybody, and returns the file that the voter's log was being written to. */
    private Path stoppedAfter(RealPeers group, PeerId voter, String... keys) throws Exception {
        for (String key : keys) {
            group.write(voter, put(key));
        }
        group.close();
        try (Stream<Path> files = Files.walk(root.resolve(voter.toString()))) {
            return files.filter(file -> file.getFileName().toString().startsWith("log_inprogress_"))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void resume(RealPeers group, PeerId voter) {
        try {
            group.peers.put(voter, group.peer(voter, PeerPlan.Way.RESUME));
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private static Command put(String key) {
        byte[] value = new byte[LARGE];
        Arrays.fill(value, (byte) 'x');
        return new Command.PutKey(key, value, OptionalLong.empty());
    }

    private static boolean holds(Peer peer, String key) {
        return !(peer.read((ReplicatedState state) -> state.read(new Command.GetKey(key), OptionalLong.empty()))
                instanceof Answer.Refusal);
    }
}
