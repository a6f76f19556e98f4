package io.ringrift.operator.page;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ringrift.operator.api.AcceptedSpecStatus;
import io.ringrift.operator.api.ConsensusStatus;
import io.ringrift.operator.api.MembershipStatus;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.api.Summary;
import io.ringrift.operator.observation.AgentReply;
import io.ringrift.operator.observation.AgentReportBuilder;
import io.ringrift.operator.page.ClusterList.Brief;
import io.ringrift.operator.page.ClusterList.Detail;
import io.ringrift.operator.runtime.PageAccess;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** What the page reads, as page/src/operator.js expects it. */
class ClusterListTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @Test
    void aClusterInBriefHasWhatKubectlShowsAndWhatItsViewIsMadeOf() throws IOException {
        var status = RingRiftClusterStatus.UNKNOWN
                .with()
                .stage(1)
                .phase(Phase.CANARY)
                .summary(new Summary("1->2", "5/5", "4/5", "Off", "Moving"))
                .membership(new MembershipStatus("hybrid", 5, 4, 1, 0, false, List.of()))
                .consensus(new ConsensusStatus("bully", "demo-4", 31L, "bully", 0L, List.of("demo-0"), true))
                .build();
        assertThat(json(new ClusterList(List.of(Brief.of(cluster(status))), 1))).isEqualTo(JSON.readTree("""
                {"clusters": [{"namespace": "games", "name": "demo", "phase": "Canary", "stage": "1->2", "alive": "4/5",
                               "leader": "demo-4", "epoch": 31,
                               "membership": {"mode": "hybrid", "members": 5, "alive": 4, "suspected": 1, "failed": 0,
                                              "fallbackActive": false},
                               "consensus": {"mode": "bully", "leader": "demo-4", "epoch": 31, "source": "bully", "term": 0,
                                             "voters": ["demo-0"], "fallbackActive": true}}],
                 "total": 1}"""));
    }

    @Test
    void aClusterThatNobodyHasLookedAtYetIsThere() throws IOException {
        RingRiftCluster unseen = cluster(null);
        assertThat(json(Brief.of(unseen))).isEqualTo(JSON.readTree("""
                {"namespace": "games", "name": "demo", "phase": null, "stage": null, "alive": null, "leader": null, "epoch": null}"""));
        assertThat(json(Detail.of(unseen, Map.of(), List.of(), List.of()))).isEqualTo(JSON.readTree("""
                {"namespace": "games", "name": "demo", "stage": null, "status": {}, "members": [], "work": null}"""));
    }

    @Test
    void theRecordedSpecIsNotServed() throws IOException {
        var status = RingRiftClusterStatus.UNKNOWN.withStage(2).withAcceptedSpec(new AcceptedSpecStatus(3, "H4sI"));

        assertThat(json(Detail.of(cluster(status), Map.of(), List.of(), List.of()))
                        .get("status"))
                .isEqualTo(JSON.readTree("{\"stage\": 2, \"acceptedSpec\": {\"stage\": 3}}"));
    }

    @Test
    void membersAreNamedWithWhoAccusesThem() {
        Map<String, String> view = Map.of("demo-0", "ALIVE", "demo-1", "ALIVE", "demo-2", "SUSPECTED");
        Map<String, AgentReply> replies = Map.of(
                "demo-0", reported("demo-0", view),
                "demo-1", reported("demo-1", view),
                "demo-2", new AgentReply.Silent("does not answer"));

        assertThat(MemberBrief.of(replies))
                .containsExactly(
                        new MemberBrief("demo-0", "ALIVE", List.of(), null),
                        new MemberBrief("demo-1", "ALIVE", List.of(), null),
                        new MemberBrief("demo-2", "SUSPECTED", List.of("demo-0", "demo-1"), "does not answer"));
        assertThat(MemberBrief.of(Map.of())).isEmpty();
    }

    private static AgentReply reported(String node, Map<String, String> view) {
        return new AgentReply.Reported(AgentReportBuilder.builder()
                .faults(List.of())
                .nodeId(node)
                .view(view)
                .fallbacks(List.of())
                .build());
    }

    @Test
    void onlyWhoComesThroughKubernetesGetsIn() {
        assertThat(PageAccess.PORT_FORWARD.allows("127.0.0.1", "localhost")).isTrue();
        assertThat(PageAccess.PORT_FORWARD.allows("::1", "[::1]")).isTrue();
        assertThat(PageAccess.PORT_FORWARD.allows("10.244.1.7", "localhost")).isFalse();
        assertThat(PageAccess.PORT_FORWARD.allows("127.0.0.1", "elsewhere.example.com"))
                .as("a page of somebody else, whose name leads to this machine")
                .isFalse();
        assertThat(PageAccess.NETWORK.allows("10.244.1.7", "ringrift-operator")).isTrue();
    }

    private static RingRiftCluster cluster(RingRiftClusterStatus status) {
        var cluster = new RingRiftCluster();
        cluster.getMetadata().setNamespace("games");
        cluster.getMetadata().setName("demo");
        cluster.setStatus(status);
        return cluster;
    }

    private static JsonNode json(Object document) throws IOException {
        return JSON.readTree(JSON.writeValueAsString(document));
    }
}
