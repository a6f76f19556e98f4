package io.ringrift.operator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShutdownHandoverTest {
    private static final Pod SELF = pod("old", "Ready", "True");
    private static final Duration SOON = Duration.ofSeconds(1);
    private static final Duration LATER = Duration.ofSeconds(20);

    @Test
    void worksOnUntilTheNextIsReady() {
        assertThat(waits(LATER, pod("new", "PodScheduled", "True"))).isTrue();
        assertThat(waits(LATER, pod("new", "Ready", "False"))).isTrue();
        assertThat(waits(LATER, pod("new", "Ready", "True"))).isFalse();
    }

    @Test
    void endsSoonWhereNobodyComes() {
        assertThat(waits(SOON)).isTrue();
        assertThat(waits(LATER)).isFalse();
        assertThat(waits(LATER, pod("new", "PodScheduled", "False"))).isFalse();
        assertThat(waits(LATER, leaving("other"))).isFalse();
    }

    @Test
    void endsBeforeItIsKilled() {
        assertThat(waits(ShutdownHandover.LONGEST, pod("new", "PodScheduled", "True")))
                .isFalse();
    }

    private static boolean waits(Duration waited, Pod... others) {
        return ShutdownHandover.waits(
                Stream.concat(Stream.of(SELF), Stream.of(others)).toList(), "old", waited);
    }

    private static Pod pod(String name, String condition, String status) {
        return new PodBuilder()
                .withNewMetadata()
                .withName(name)
                .endMetadata()
                .withNewStatus()
                .addNewCondition()
                .withType(condition)
                .withStatus(status)
                .endCondition()
                .endStatus()
                .build();
    }

    private static Pod leaving(String name) {
        return new PodBuilder(pod(name, "Ready", "False"))
                .editMetadata()
                .withDeletionTimestamp("2026-01-01T00:00:00Z")
                .endMetadata()
                .build();
    }
}
