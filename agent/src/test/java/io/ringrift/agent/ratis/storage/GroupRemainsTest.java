package io.ringrift.agent.ratis.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.raft.LogEnd;
import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.PeerPlan;
import io.ringrift.agent.raft.PeerPlan.Way;
import io.ringrift.agent.raft.RaftOrder;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.authority.RaftAuthority;
import io.ringrift.agent.ratis.Peer;
import io.ringrift.agent.ratis.RaftHost;
import io.ringrift.agent.ratis.RealPeers;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.telemetry.LogLines;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a real group has written is read without its peers, and a real group goes on from it. */
@Tag("slow")
class GroupRemainsTest {
    @TempDir
    private Path root;

    @Test
    void aGroupGoesOnFromASnapshotAndTheEntriesBehindIt() throws Exception {
        try (RealPeers group = new RealPeers(root, voter -> System::currentTimeMillis)) {
            PeerId first = group.awaitLeader();
            group.write(first, put("before"));
            group.peers.get(first).snapshot().toCompletableFuture().get(30, TimeUnit.SECONDS);
            group.write(first, put("behind"));
            RaftReport before = group.peers.get(first).report();
            group.close();

            RaftDirectory directory = group.directory(first);
            PeerDisk left = directory.open();
            LogEnd end = directory.readLog(left).end().orElseThrow();
            assertThat(end.term()).isEqualTo(before.term());
            assertThat(end.index()).isGreaterThanOrEqualTo(before.appliedIndex().orElseThrow());
            assertThat(end.millis()).isCloseTo(System.currentTimeMillis(), within(60_000L));

            Peer founder = begin(
                    group, new PeerPlan(first, 2, List.of(first), Way.RECOVER, RaftProfile.STEADY, Optional.of(end)));
            await().atMost(RealPeers.PATIENCE).until(() -> founder.report().leads());
            assertThat(founder.report().epoch()).isGreaterThan(before.epoch());
            assertThat(founder.report().holder()).contains(RaftAuthority.NOBODY);
            assertThat(founder.report().term()).isGreaterThan(end.term());
            assertThat(founder.report().commitIndex().orElseThrow()).isGreaterThan(end.index());
            assertThat(directory.open().origin()).contains(end);
            assertThat(directory.root().resolve("set-aside-1")).isNotEmptyDirectory();

            PeerId second = RealPeers.VOTERS.stream()
                    .filter(voter -> !voter.equals(first))
                    .findFirst()
                    .orElseThrow();
            Peer joins = begin(
                    group, new PeerPlan(second, 2, List.of(first), Way.JOIN, RaftProfile.STEADY, Optional.of(end)));
            founder.reconfigure(List.of(first), List.of(first, second))
                    .toCompletableFuture()
                    .get(30, TimeUnit.SECONDS);
            for (Peer peer : List.of(founder, joins)) {
                await().atMost(RealPeers.PATIENCE).until(() -> holds(peer, "before") && holds(peer, "behind"));
            }

            PeerId third = RealPeers.VOTERS.stream()
                    .filter(voter -> !voter.equals(first) && !voter.equals(second))
                    .findFirst()
                    .orElseThrow();
            assertSetsAsideWhatEndsLater(group.directory(third), third);
        }
    }

    /** A disk that turns up when the group has gone on from an older one. */
    private static void assertSetsAsideWhatEndsLater(RaftDirectory directory, PeerId self) {
        LogEnd recovered = new LogEnd(1, 1, 0, 0);
        RaftHost host = new RaftHost(directory, (plan, addresses, changed, failed) -> {
            throw new IOException("this is all that is tried");
        });
        try (LogLines log = new LogLines(PeerDiskStore.class)) {
            host.carryOut(new RaftOrder.OpenDisk());
            host.carryOut(new RaftOrder.ReadLog());
            host.carryOut(new RaftOrder.Run(Optional.of(
                    new PeerPlan(self, 2, List.of(), Way.JOIN, RaftProfile.STEADY, Optional.of(recovered)))));
            await().atMost(RealPeers.PATIENCE)
                    .untilAsserted(() -> assertThat(log.lines())
                            .anySatisfy(line -> assertThat(line)
                                    .startsWith("WARNING")
                                    .contains(
                                            "later than the log from which the group was recovered (entry 0 of term 1)")
                                    .contains("set-aside-1")));
            assertThat(directory.root().resolve("set-aside-1")).isNotEmptyDirectory();
        } finally {
            host.close();
        }
    }

    private static Peer begin(RealPeers group, PeerPlan plan) throws Exception {
        RaftDirectory directory = group.directory(plan.self());
        directory.begin(directory.open(), plan);
        Peer peer = group.start(plan);
        group.peers.put(plan.self(), peer);
        return peer;
    }

    private static Command put(String key) {
        return new Command.PutKey(key, new byte[] {1}, OptionalLong.empty());
    }

    private static boolean holds(Peer peer, String key) {
        return !(peer.read((ReplicatedState state) -> state.read(new Command.GetKey(key), OptionalLong.empty()))
                instanceof Answer.Refusal);
    }
}
