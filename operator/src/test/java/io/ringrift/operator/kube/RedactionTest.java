package io.ringrift.operator.kube;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import org.junit.jupiter.api.Test;

class RedactionTest {
    private static final Pod POD = Serialization.unmarshal("""
            metadata: {namespace: production, name: demo-0}
            spec:
              containers:
                - args: [--key=abc]
                  env: [{name: DB, value: 'hun"ter2'}, {name: TIER, value: production}, {name: N, value: "0"}, {name: E}]
            """, Pod.class);

    @Test
    void removesValuesThatAPolicyQuotes() {
        assertThat(refused("production/demo-0: DB is hun\"ter2 (\"hun\\\"ter2\"), with --key=abc"))
                .isEqualTo("production/demo-0: DB is (removed) (\"(removed)\"), with (removed)");
    }

    @Test
    void removesStructuresAndKeepsTheReason() {
        for (String value : List.of("core.Probe{Command:[]string{\"pw\"}}", "[{\"a\":\"pw\"}]", "\"{\\\"a\\\":1}\"")) {
            assertThat(refused("spec: Invalid value: " + value + ": is immutable"))
                    .isEqualTo("spec: Invalid value: (removed): is immutable");
        }
        assertThat(refused("may not change fields\n@@ -1,2 +1,2 @@\n \"Value\": \"pw\""))
                .isEqualTo("may not change fields");
    }

    @Test
    void keepsAMistypedName() {
        String message = "spec.containers[0].name: Invalid value: \"My_App\": must match [a-z]";

        assertThat(refused(message)).isEqualTo(message);
    }

    private static String refused(String message) {
        return Refusals.words(new KubernetesClientException(message), POD);
    }
}
