package io.ringrift.operator.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.time.Instant;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NodeViewTest {
    private static final Instant CORDONED = Instant.parse("2026-01-01T00:00:00Z");
    private static final Instant BEFORE = CORDONED.minusSeconds(60);
    private static final Optional<String> NODE = Optional.of("n");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            labels: {karpenter.sh/capacity-type: spot}  | taints: []                                             | SCHEDULABLE       | true
            labels: {}                                  | unschedulable: true                                    | DRAINING          | true
            labels: {}                                  | taints: [{key: ToBeDeletedByClusterAutoscaler}]        | DRAINING          | true
            labels: {cloud.google.com/gke-spot: "true"} | unschedulable: true                                    | MAYBE_TERMINATING | false
            labels: {}                                  | taints: [{key: aws-node-termination-handler/spot-itn}] | TERMINATING       | false
            deletionTimestamp: "2026-01-01T00:00:00Z"   | taints: []                                             | TERMINATING       | false
            """)
    void evictionsAreHeldOffOnlyOnNodesThatWait(String metadata, String spec, NodeState state, boolean mayHold) {
        NodeView view = NodeView.PENDING.listed().with(node(metadata, spec), CORDONED);
        assertThat(view.stateFor(NODE, BEFORE, false)).isEqualTo(state);
        assertThat(view.mayHold(NODE, BEFORE)).isEqualTo(mayHold);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            labels: {}                                      | false | karpenter.sh/disrupted            | DRAINING
            labels: {karpenter.sh/capacity-type: on-demand} | true  | karpenter.sh/disruption           | DRAINING
            labels: {karpenter.sh/nodepool: default}        | true  | other                             | DRAINING
            finalizers: [karpenter.sh/termination]          | true  | other                             | DRAINING
            finalizers: [karpenter.sh/termination]          | false | other                             | SCHEDULABLE
            finalizers: [karpenter.sh/termination]          | true  | node.kubernetes.io/out-of-service | TERMINATING
            labels: {karpenter.sh/capacity-type: spot}      | false | karpenter.sh/disrupted            | TERMINATING
            labels: {karpenter.sh/capacity-type: spot}      | true  | other                             | TERMINATING
            """)
    void karpentersDrainWaitsExceptOnSpotNodes(String metadata, boolean deleted, String taint, NodeState state) {
        Node node = node(metadata, "taints: [{key: " + taint + "}]");
        node.getMetadata().setDeletionTimestamp(deleted ? CORDONED.toString() : null);
        assertThat(NodeState.of(node)).isEqualTo(state);
    }

    @Test
    void aPodThatToleratesTheCordonIsNeitherMovedNorHeld() {
        Node node = node("labels: {}", "unschedulable: true");
        NodeView view = NodeView.PENDING.listed().with(node, CORDONED).with(node, CORDONED.plusSeconds(600));
        assertThat(view.stateFor(NODE, CORDONED.plusSeconds(60), false)).isEqualTo(NodeState.SCHEDULABLE);
        assertThat(view.mayHold(NODE, CORDONED.plusSeconds(60))).isFalse();
    }

    @Test
    void aDrainOutlastsTheOperatorsStartButNotItsPermission() {
        assertThat(NodeView.PENDING.stateFor(NODE, BEFORE, true)).isEqualTo(NodeState.DRAINING);
        assertThat(NodeView.PENDING.listed().stateFor(NODE, BEFORE, true)).isEqualTo(NodeState.SCHEDULABLE);
        assertThat(NodeView.FORBIDDEN.mayHold(NODE, BEFORE)).isFalse();
    }

    private static Node node(String metadata, String spec) {
        return Serialization.unmarshal("metadata: {name: n, " + metadata + "}\nspec: {" + spec + "}", Node.class);
    }
}
