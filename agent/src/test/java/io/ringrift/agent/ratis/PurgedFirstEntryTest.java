package io.ringrift.agent.ratis;

import static io.ringrift.agent.ratis.RealPeers.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.raft.PeerId;
import io.ringrift.agent.raft.PeerPlan;
import io.ringrift.agent.ratis.storage.GroupDirectory;
import io.ringrift.agent.ratis.storage.RaftDirectory;
import io.ringrift.agent.state.model.Command;
import java.nio.file.Path;
import java.util.OptionalLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class PurgedFirstEntryTest {
    @Test
    void aFounderThatMissedTheFirstTermCatchesUp(@TempDir Path root) throws Exception {
        try (var group = new RealPeers(root, peer -> System::currentTimeMillis)) {
            PeerId first = group.awaitLeader();
            PeerId second = RealPeers.without(first).getFirst();
            PeerId late = RealPeers.without(first).getLast();
            group.awaitCaughtUp(first, second);
            group.peers.remove(late).close();
            RaftDirectory directory = group.directory(late);
            GroupDirectory.delete(directory.root().resolve(directory.groupId(1).toString()));

            // Each term begins a segment, so the first entry can be purged alone.
            group.peers.get(first).transfer(second).toCompletableFuture().join();
            Peer leader = group.peers.get(second);
            await().atMost(PATIENCE).until(() -> leader.report().leads());
            group.write(second, new Command.PutKey("key", new byte[1], OptionalLong.empty()));
            leader.snapshot().toCompletableFuture().join();
            var log = group.divisions.get(second).getRaftLog();
            log.purge(0).join();
            assertThat(log.getStartIndex()).isOne();

            group.peers.put(late, group.peer(late, PeerPlan.Way.FOUND));

            await().atMost(PATIENCE).until(() -> group.peers.get(late).appliedIndex() == leader.appliedIndex());
        }
    }
}
