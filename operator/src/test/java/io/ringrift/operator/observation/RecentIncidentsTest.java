package io.ringrift.operator.observation;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.model.Incident;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class RecentIncidentsTest {
    private static final Instant CREATED = Instant.parse("2026-01-01T00:00:00Z");
    private static final Instant ENDED = Instant.parse("2026-01-01T03:10:00Z");

    @Test
    void aRestartIsACrashUnlessTheImageWasUpdatedInPlace() {
        assertThat(of("annotations: {}", 1).incidents())
                .extracting(Incident::describe)
                .containsExactly("the agent of demo-0 crashed at " + ENDED);

        String updated = "annotations: {ringrift.io/agent-updated: '0 agent:2'}";
        assertThat(of(updated, 1).incidents()).isEmpty();
        assertThat(of(updated, 1).planned()).containsExactlyInAnyOrder(CREATED, ENDED);
        assertThat(of(updated, 2).incidents()).hasSize(1);
    }

    @Test
    void aDeletionCountsFromItsRequest() {
        assertThat(of("deletionTimestamp: '2026-01-02T05:00:00Z', deletionGracePeriodSeconds: 86400", 1)
                        .planned())
                .containsExactlyInAnyOrder(CREATED, Instant.parse("2026-01-01T05:00:00Z"));
    }

    private static RecentIncidents of(String metadata, int restarts) {
        Pod pod = Serialization.unmarshal("""
                metadata: {name: demo-0, creationTimestamp: '%s', %s}
                spec: {}
                status:
                  initContainerStatuses:
                  - {name: ringrift-agent, restartCount: %d, lastState: {terminated: {exitCode: 1, finishedAt: '%s'}}}
                """.formatted(CREATED, metadata, restarts, ENDED), Pod.class);
        var seen = new ClusterObservation(List.of("demo-0"), Map.of("demo-0", PodObservation.of(pod)), Map.of());
        return RecentIncidents.of(List.of(pod), seen);
    }
}
