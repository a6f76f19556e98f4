package io.ringrift.agent.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.client.ClusterChange;
import io.ringrift.client.Leader;
import io.ringrift.client.Member;
import io.ringrift.client.RingRift;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The Java client's stream of the leader and the members, at agents that start and restart. */
class ClusterChangesIT {
    @Test
    @Timeout(120)
    void changesWaitForTheJoinAndNoticeWhoWentDuringARestart(@TempDir Path root) {
        try (AgentCluster cluster = new AgentCluster(root, 2, Map.of())) {
            AgentProcess own = cluster.agent("n-1").start();
            await().atMost(AgentCluster.PATIENCE)
                    .until(() -> own.get("/members").isPresent());
            AgentProcess other = cluster.agent("n-0").start();
            Iterator<ClusterChange> changes = RingRift.builder()
                    .url(own.uri("").toString())
                    .build()
                    .changes()
                    .iterator();

            assertThat(List.of(changes.next(), changes.next()))
                    .allMatch(change ->
                            change instanceof Member member && member.address().isPresent());
            Leader leader = following(changes, Leader.class)
                    .filter(it -> it.nodeId().isPresent())
                    .findFirst()
                    .orElseThrow();
            assertThat(leader.isSelf()).isEqualTo(leader.nodeId().equals(Optional.of("n-1")));

            own.kill();
            other.kill();
            own.configure(Map.of("RINGRIFT_PEERS", "n-1=127.0.0.1:" + own.port()))
                    .start();

            assertThat(following(changes, Member.class).findFirst().orElseThrow())
                    .extracting(Member::nodeId, Member::state)
                    .containsExactly("n-0", "LEFT");
        }
    }

    private static <T> Stream<T> following(Iterator<ClusterChange> changes, Class<T> kind) {
        return Stream.generate(changes::next).filter(kind::isInstance).map(kind::cast);
    }
}
