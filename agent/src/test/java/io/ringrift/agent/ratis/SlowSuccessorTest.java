package io.ringrift.agent.ratis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.network.MessageFilter;
import io.ringrift.agent.raft.PeerId;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A handover's election belongs to the successor, also if it takes longer than an election timeout. */
@Tag("slow")
class SlowSuccessorTest {
    /** The steady profile's longest election timeout is 300 ms. */
    private static final Duration DELAY = Duration.ofMillis(450);

    private RealPeers group;
    private PeerId leader;
    private PeerId successor;
    private volatile MessageFilter network = MessageFilter.NONE;

    @BeforeEach
    void start(@TempDir Path root) throws IOException {
        group = new RealPeers(root, RaftProfile.STEADY, new MessageFilter() {
            @Override
            public void beforeRaftRequest(String fromPeer, String kind, byte[] body) throws IOException {
                network.beforeRaftRequest(fromPeer, kind, body);
            }

            @Override
            public void beforeRaftAnswer(String fromPeer, String kind) throws IOException {
                network.beforeRaftAnswer(fromPeer, kind);
            }
        });
        // The group's first elections run cold code, so the first leader may not last.
        leader = await().atMost(RealPeers.PATIENCE)
                .during(Duration.ofSeconds(1))
                .until(
                        group::awaitLeader,
                        one -> group.peers.get(one).leaseLeft().isPresent());
        successor = RealPeers.without(leader).getFirst();
    }

    @AfterEach
    void stop() {
        group.close();
    }

    @Test
    void itWinsThoughItsRequestsComeLate() throws Exception {
        network = new MessageFilter() {
            @Override
            public void beforeRaftRequest(String fromPeer, String kind, byte[] body) {
                if (kind.equals("VOTE") && fromPeer.equals(successor.toString())) {
                    LockSupport.parkNanos(DELAY.toNanos());
                }
            }
        };

        assertOneElection();
    }

    @Test
    void itWinsThoughTheVotesComeLate() throws Exception {
        network = new MessageFilter() {
            @Override
            public void beforeRaftAnswer(String fromPeer, String kind) {
                if (kind.equals("VOTE")) {
                    LockSupport.parkNanos(DELAY.toNanos());
                }
            }
        };

        assertOneElection();
    }

    @Test
    void theOthersElectALeaderIfItIsCutOffAfterTheirVotes() {
        var voted = new CompletableFuture<Long>();
        network = new MessageFilter() {
            @Override
            public void beforeRaftRequest(String fromPeer, String kind, byte[] body) throws IOException {
                if (fromPeer.equals(successor.toString())) {
                    if (voted.isDone() || !kind.equals("VOTE")) {
                        throw new IOException("cut");
                    }
                    voted.complete(RequestVoteRequestProto.parseFrom(body).getCandidateTerm());
                }
            }
        };

        var _ = group.peers.get(leader).transfer(successor);

        long term = voted.orTimeout(30, TimeUnit.SECONDS).join();
        await().atMost(RealPeers.PATIENCE)
                .until(() -> RealPeers.without(successor).stream()
                        .map(voter -> group.peers.get(voter).report())
                        .anyMatch(report -> report.leads() && report.term() > term));
    }

    private void assertOneElection() throws Exception {
        Peer leading = group.peers.get(leader);
        long term = leading.report().term();

        leading.transfer(successor).toCompletableFuture().get(30, TimeUnit.SECONDS);

        assertThat(leading.report().term()).isEqualTo(term + 1);
    }
}
