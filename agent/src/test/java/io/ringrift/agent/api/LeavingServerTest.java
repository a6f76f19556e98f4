package io.ringrift.agent.api;

import static java.time.Duration.ofMillis;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import io.ringrift.agent.coordinator.AgentEvent;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.membership.Member;
import io.ringrift.agent.membership.MemberState;
import io.vertx.core.Future;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A drain may evict the leader and another member at once. */
class LeavingServerTest {
    @Test
    void anAgentStaysWhileItHoldsARequestForTheNextLeader() throws Exception {
        try (TestAgent agent = new TestAgent(TestAgent.Setup.standard().view(LeavingServerTest::leaderless))) {
            agent.state.note(new AgentEvent.MemberChanged(
                    "demo-1",
                    MemberState.ALIVE,
                    Optional.empty(),
                    1,
                    List.of(),
                    Member.Source.HTTP,
                    agent.now.get(),
                    Optional.empty()));
            var answer = CompletableFuture.supplyAsync(() -> agent.get("/kv/x"));
            await().until(agent.state::isHolding);
            Future<Void> quiet = agent.server.awaitQuiet();

            agent.now.updateAndGet(now -> now.plusSeconds(7));
            await().during(ofMillis(500)).until(() -> !quiet.isComplete());

            agent.now.updateAndGet(now -> now.plusSeconds(1));
            assertThat(answer.get(20, TimeUnit.SECONDS).statusCode()).isEqualTo(503);
            TestAgent.await(quiet);
        }
    }

    @Test
    void clientsLoseTheirConnectionsButOtherAgentsNeedNoNewOnes() {
        try (TestAgent agent = TestAgent.standard()) {
            agent.server.drain();

            await().until(() ->
                    agent.get("/leader").headers().allValues("Connection").contains("close"));
            assertThat(agent.change("POST", "/cluster/messages", "{}").headers().allValues("Connection"))
                    .isEmpty();
        }
    }

    private static AgentView leaderless(AgentView view) {
        return view.with()
                .config(TestAgent.config(0, MembershipMode.HTTP, ConsensusMode.RAFT))
                .leadership(Leadership.none(31))
                .raft(new AgentView.RaftView(true, false, false, Optional.empty(), Optional.empty(), Optional.empty()))
                .build();
    }
}
