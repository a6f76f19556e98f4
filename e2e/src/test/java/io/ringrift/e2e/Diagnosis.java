package io.ringrift.e2e;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.fabric8.kubernetes.client.utils.KubernetesSerialization;
import java.util.List;
import java.util.Set;

/**
 * What the person on call reads about a cluster at one moment.
 *
 * @param exit the exit code of {@code doctor}
 * @param troubles the troubles that {@code doctor} finds, each with its advice
 * @param first its first finding, whatever the level
 * @param status the messages of the status that tell of faults
 */
record Diagnosis(int exit, List<String> troubles, String first, String status) {
    private static final Set<String> CONDITIONS = Set.of("Degraded", "Ready", "VotersRunning", "FaultFree");

    static Diagnosis of(Kubernetes kubernetes, RingRift ring) {
        JsonNode resource = ring.resource();
        var doctor = kubernetes.plugin(
                "doctor", "-o", "json", "-n", resource.at("/metadata/namespace").asText());
        assertThat(doctor.exit()).as(doctor.err()).isIn(0, 3);
        JsonNode findings = new KubernetesSerialization().unmarshal(doctor.out(), JsonNode.class);
        String conditions = resource.at("/status/conditions")
                .valueStream()
                .filter(condition -> CONDITIONS.contains(condition.path("type").asText()))
                .map(condition -> condition.path("type").asText() + ": "
                        + condition.path("message").asText() + "\n")
                .collect(joining());
        return new Diagnosis(
                doctor.exit(),
                findings.valueStream()
                        .filter(finding -> finding.path("level").asText().equals("trouble"))
                        .map(Diagnosis::line)
                        .toList(),
                line(findings.get(0)),
                conditions + "rollout: "
                        + resource.at("/status/rollout/message").asText());
    }

    private static String line(JsonNode finding) {
        return finding.path("subject").asText() + ": " + finding.path("words").asText() + " "
                + finding.path("do").asText();
    }

    String text() {
        return "doctor exits with " + exit + "\n" + String.join("\n", troubles).indent(2) + "status\n"
                + status.indent(2);
    }
}
