package io.ringrift.operator.workload;

import static io.ringrift.operator.model.Clusters.model;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyPeer;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.model.Labels;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PodIsolationTest {
    private static final NetworkPolicy DENY = Serialization.unmarshal(
            "metadata: {name: deny}\nspec: {podSelector: {}, policyTypes: [Ingress]}", NetworkPolicy.class);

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
            """)
    void strangersReachNothingThatTheOwnerHasClosed(String spec, boolean denied, String open) {
        var model = model("{stage: 0, " + spec + "}").withPolicies(denied ? List.of(DENY) : List.of());

        assertThat(DesiredNetworkPolicy.of(model)
                        .map(PodIsolationTest::openToStrangers)
                        .orElse("no policy"))
                .isEqualTo(open);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            app                                | web   | replicas: 2                          | web-0 web-1
            app                                | web   | security: {openWorkloadPorts: true}  | web-0 web-1
            app                                | web   | outside: {}                          | web-0 web-1
            app                                | web   | security: {networkPolicy: false}     | ''
            app                                | other | security: {openWorkloadPorts: false} | ''
            app                                | other | security: {tls: false}               | ''
            statefulset.kubernetes.io/pod-name | web-1 | replicas: 2                          | web-1
            role                               | main  | replicas: 2                          | web-0
            """)
    void adoptedPodsGetThePolicyOnlyIfTheyAreIsolatedAlready(String key, String value, String spec, String selected) {
        NetworkPolicy owners = DENY.edit().build();
        owners.getSpec().getPodSelector().setMatchLabels(Map.of(key, value));
        var model = model("{stage: 0, workloadRef: {name: web}, " + spec + "}")
                .withMembers(List.of("web-0", "web-1"))
                .withPolicies(List.of(owners));
        StatefulSet workload =
                Serialization.unmarshal("spec: {template: {metadata: {labels: {app: web}}}}", StatefulSet.class);
        Pod running = new PodBuilder()
                .withNewMetadata()
                .withName("web-0")
                .withLabels(PodIsolation.labelsOf("web-0", model.selector()))
                .addToLabels(Map.of("app", "web", "role", "main"))
                .endMetadata()
                .build();
        var labels = AdoptedIsolation.labels(model, Optional.of(workload), List.of(running));

        List<NetworkPolicy> ours = DesiredNetworkPolicy.of(model.withAdoptedLabels(labels)).stream()
                .toList();

        assertThat(model.members().stream()
                        .filter(pod -> ours.stream()
                                .anyMatch(
                                        policy -> Labels.match(policy.getSpec().getPodSelector(), labels.get(pod))))
                        .collect(Collectors.joining(" ")))
                .isEqualTo(selected);
        assertThat(ours).allMatch(policy -> openToStrangers(policy).equals("nothing"));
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
