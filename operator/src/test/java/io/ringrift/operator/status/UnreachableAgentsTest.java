package io.ringrift.operator.status;

import static io.ringrift.operator.observation.Reports.healthy;
import static io.ringrift.operator.observation.Reports.pod;
import static io.ringrift.operator.observation.Reports.three;
import static io.ringrift.operator.status.Statuses.LATER;
import static io.ringrift.operator.status.Statuses.NOW;
import static io.ringrift.operator.status.Statuses.VOTERS;
import static io.ringrift.operator.status.Statuses.cluster;
import static io.ringrift.operator.status.Statuses.condition;
import static io.ringrift.operator.status.Statuses.report;
import static io.ringrift.operator.status.Statuses.rest;
import static io.ringrift.operator.status.Statuses.waiting;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.PodBuilder;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.observation.AgentReply;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.observation.Reports;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The status names the likely cause if agents cannot be reached. */
class UnreachableAgentsTest {
    @Test
    void inAMeshCallersAndAnUnheardOperatorAreToldWhatToSet() {
        var injected =
                Map.of("sidecar.istio.io/status", "{}", "traffic.sidecar.istio.io/excludeInboundPorts", "9000,4321");
        RingRiftClusterStatus status = report(cluster("{stage: 0, ports: {http: 9000}}", null), unheard(injected), NOW);
        String setting = "add 9000 to the annotation traffic.sidecar.istio.io/excludeOutboundPorts";
        assertThat(condition(status, "MeshBypassed").getMessage()).contains(setting);
        assertThat(condition(status, "Degraded").getMessage())
                .contains("TLS failed", setting + " in the chart's podAnnotations");
    }

    @Test
    void noMeshIsMentionedWithoutAProxyOrIfTheProxyTakesTheAgentsPort() {
        for (var annotations : List.of(
                Map.of("traffic.sidecar.istio.io/excludeInboundPorts", "9000,4321"),
                Map.of("sidecar.istio.io/status", "{}", "traffic.sidecar.istio.io/excludeInboundPorts", "5432,19000"),
                Map.of("sidecar.istio.io/status", "{}", "traffic.sidecar.istio.io/excludeInboundPorts", ""))) {
            assertThat(report(cluster("{stage: 0, ports: {http: 9000}}", null), unheard(annotations), NOW)
                            .conditions())
                    .noneMatch(condition -> condition.getMessage().contains("mesh"));
        }
    }

    private static ClusterObservation unheard(Map<String, String> annotations) {
        var pod = new PodBuilder()
                .withNewMetadata()
                .withName("demo-0")
                .withCreationTimestamp(NOW.toString())
                .withAnnotations(annotations)
                .endMetadata()
                .build();
        return new ClusterObservation(
                VOTERS,
                Map.of("demo-0", PodObservation.of(pod).withReady(true)),
                Map.of("demo-0", new AgentReply.Silent("TLS failed")));
    }

    @Test
    void agentsThatHearNoOtherPointToDnsAndNetworkPolicies() {
        AgentReport first = Reports.of("demo-0", 1, null, 0, Map.of("demo-1", "FAILED"));
        var alone = Reports.three(first, Reports.of("demo-1", 1, null, 0, Map.of()));
        var heard = Reports.three(first, Reports.of("demo-1", 1, null, 0, Map.of("demo-0", "ALIVE")));

        assertThat(condition(report(cluster("{stage: 0, ports: {swim: 7000}}", null), alone, NOW), "Ready")
                        .getMessage())
                .contains("No agent can reach another", "DNS", "NetworkPolicy", "UDP 7000");
        assertThat(condition(report(cluster("{stage: 0}", null), heard, NOW), "Ready")
                        .getMessage())
                .doesNotContain("No agent can reach another");
    }

    @Test
    void agentsThatStayUnreadyAndUnheardPointToAPolicy() {
        PodObservation unready = waiting("""
                spec: {nodeName: node}
                status: {initContainerStatuses: [{name: ringrift-agent, ready: false, state: {running: {startedAt: '%s'}}}]}
                """.formatted(NOW));
        Map<String, PodObservation> pods = Map.of("demo-0", unready, "demo-1", unready);
        var unheard = new ClusterObservation(VOTERS, pods, Map.of());
        var joined = new ClusterObservation(
                VOTERS, pods, Map.of("demo-0", new AgentReply.Reported(healthy("demo-0", 1, null, 0))));
        var first = new ClusterObservation(VOTERS, Map.of("demo-0", unready), Map.of());
        RingRiftCluster cluster = cluster("{stage: 0}", null);

        assertThat(condition(report(cluster, unheard, LATER), "Degraded").getMessage())
                .contains("NetworkPolicy", "likely cause", "TCP 8770 and 4321 and UDP 7947");
        assertThat(List.of(
                        report(cluster, unheard, NOW.plusSeconds(20)),
                        report(cluster, joined, LATER),
                        report(cluster, first, LATER)))
                .noneMatch(status -> condition(status, "Degraded").getMessage().contains("NetworkPolicy"));
    }

    @Test
    void oneVoterThatHearsNoOtherPointsToDnsInsteadOfRaftsPort() {
        List<AgentReport> voters = Reports.blocked("0>2", "1>2").reports();
        var seen = three(voters.get(0), voters.get(1), voters.get(2).withView(Map.of("demo-2", "ALIVE")));

        RingRiftClusterStatus first = report(cluster("{stage: 4}", null), seen, NOW, rest(4, 1));
        RingRiftClusterStatus later = report(cluster("{stage: 4}", first), seen, NOW.plusSeconds(60), rest(4, 1));

        assertThat(condition(first, "VotersRunning").getMessage())
                .isEqualTo("Waiting for Raft to connect from demo-0 to demo-2, from demo-1 to demo-2.");
        assertThat(condition(later, "Degraded").getReason()).isEqualTo("VotersNotRunning");
        assertThat(condition(later, "Degraded").getMessage())
                .startsWith("demo-2 cannot reach any other agent. If this persists, check DNS")
                .doesNotContain("4321", "Open");
    }

    @Test
    void anAgentThatHasJustStartedInAnOldPodDoesNotPointToDns() {
        List<AgentReport> voters = Reports.blocked("0>2", "1>2").reports();
        var alone = three(voters.get(0), voters.get(1), voters.get(2).withView(Map.of("demo-2", "ALIVE")));
        Map<String, PodObservation> pods = new HashMap<>(alone.pods());
        pods.compute("demo-2", (_, pod) -> pod.withReady(false).withUnreadyAgentStart(Optional.of(LATER)));
        var seen = new ClusterObservation(VOTERS, pods, alone.replies());
        RingRiftCluster cluster = cluster("{stage: 4}", null);

        assertThat(condition(report(cluster, seen, LATER.plusSeconds(2), rest(4, 1)), "Ready")
                        .getMessage())
                .doesNotContain("DNS");
        assertThat(condition(report(cluster, seen, LATER.plusSeconds(20), rest(4, 1)), "Ready")
                        .getMessage())
                .contains("check DNS");
    }
}
