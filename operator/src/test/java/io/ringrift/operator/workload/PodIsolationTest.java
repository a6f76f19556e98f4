package io.ringrift.operator.workload;

import static io.ringrift.operator.model.Clusters.model;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodIsolationTest {
    private static final NetworkPolicy DENY = Serialization.unmarshal(
            "{\"kind\": \"NetworkPolicy\", \"spec\": {\"podSelector\": {}, \"policyTypes\": [\"Ingress\"]}}",
            NetworkPolicy.class);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            replicas: 3                          | false | no policy
            outside: {}                          | false | no policy
            security: {openWorkloadPorts: true}  | false | no policy
            security: {openWorkloadPorts: false} | false | nothing
            security: {httpFrom: []}             | false | workload
            security: {tls: false}               | false | workload 8770
            security: {gossipEncryption: false}  | false | workload 8770
            replicas: 3                          | true  | nothing
            outside: {}                          | true  | 8771
            security: {tls: false}               | true  | nothing
            security: {openWorkloadPorts: true}  | true  | workload
            security: {networkPolicy: false}     | true  | no policy
            workloadRef: {name: web}             | true  | no policy
            """)
    void strangersReachNothingThatTheOwnerHasClosed(String spec, boolean denied, String open) {
        var model = model("{stage: 0, " + spec + "}").withPolicies(denied ? List.of(DENY) : List.of());

        assertThat(DesiredNetworkPolicy.of(model)
                        .map(PodIsolationTest::openToStrangers)
                        .orElse("no policy"))
                .isEqualTo(open);
    }

    private static String openToStrangers(NetworkPolicy policy) {
        String open = policy.getSpec().getIngress().stream()
                .filter(PodIsolationTest::admitsStrangers)
                .map(rule -> rule.getPorts().getFirst())
                .map(port ->
                        port.getEndPort() == null ? port.getPort().getIntVal().toString() : "workload")
                .collect(Collectors.joining(" "));
        return open.isEmpty() ? "nothing" : open;
    }

    private static boolean admitsStrangers(NetworkPolicyIngressRule rule) {
        return rule.getFrom().isEmpty() || rule.getFrom().stream().anyMatch(PodIsolationTest::isWholeNamespace);
    }

    private static boolean isWholeNamespace(NetworkPolicyPeer peer) {
        return peer.getNamespaceSelector() != null && peer.getPodSelector() == null;
    }
}
