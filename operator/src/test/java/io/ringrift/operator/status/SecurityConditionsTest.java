package io.ringrift.operator.status;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Condition;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.model.TemplateDigest;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.AgentSecurity;
import io.ringrift.operator.observation.Reports;
import io.ringrift.operator.rollout.config.RuntimeConfig;
import io.ringrift.operator.secrets.TokenRing;
import io.ringrift.operator.secrets.TokenRotation;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class SecurityConditionsTest {
    private static final String KEY = "RINGRIFT_PROTECT_READS";

    @Test
    void namesTheAgentsThatLeaveReadsOpen() {
        assertThat(reads(false).getMessage()).contains("still open at demo-1.");
        assertThat(reads(true).getStatus()).isEqualTo("True");
    }

    @Test
    void namesThePodsThatDependOnAnOldTokenAndTheWayToEndIt() {
        var ring = new TokenRing(List.of("secret-new", "secret-old"), 1, Optional.empty());
        var rotation = new TokenRotation(
                ring, Optional.empty(), List.of(), List.of("demo-0", "demo-2"), false, Optional.empty());

        Condition condition = only(conditions -> SecurityConditions.credential(conditions, rotation, "team", "demo"));

        assertThat(condition.getReason()).isEqualTo("OldTokenInUse");
        assertThat(condition.getMessage())
                .contains("demo-0", "demo-2", "rrc demo -n team", "revoke-old-tokens")
                .doesNotContain("secret-");
    }

    @Test
    void aRevocationSaysThatItIsUnderWayAndAsksForNoAnnotation() {
        var ring = new TokenRing(List.of("secret-new", "secret-old"), 1, Optional.empty());
        var end = Instant.parse("2030-01-01T00:04:00Z");
        var rotation = new TokenRotation(ring, Optional.empty(), List.of(), List.of("demo-0"), true, Optional.of(end));

        Condition condition = only(conditions -> SecurityConditions.credential(conditions, rotation, "team", "demo"));

        assertThat(condition.getReason()).isEqualTo("Revoking");
        assertThat(condition.getMessage()).contains(end.toString()).doesNotContain("kubectl annotate");
    }

    @Test
    void agentsAreToldToProtectReadsUnlessTheSpecOpensThem() {
        ClusterModel unset = Clusters.model("");
        ClusterModel opened = Clusters.model("{stage: 0, security: {protectReads: false}}");

        assertThat(keys(unset)).containsEntry(KEY, "true");
        assertThat(keys(opened)).containsEntry(KEY, "false");
        assertThat(TemplateDigest.of(opened)).isEqualTo(TemplateDigest.of(unset));
    }

    private static Map<String, String> keys(ClusterModel model) {
        return RuntimeConfig.keysAt(model, model.spec().modesAt(0), model.voters());
    }

    private static Condition reads(boolean second) {
        var seen = Reports.three(report("demo-0", true), report("demo-1", second), report("demo-2", true));
        return only(conditions -> SecurityConditions.reads(conditions, seen));
    }

    private static AgentReport report(String node, boolean protects) {
        return Reports.healthy(node, 1, "demo-2", 1).withSecurity(new AgentSecurity(protects, Optional.empty(), false));
    }

    private static Condition only(Consumer<Conditions> put) {
        var conditions = new Conditions(List.of(), 1, Instant.EPOCH);
        put.accept(conditions);
        return conditions.list().getFirst();
    }
}
