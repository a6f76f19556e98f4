package io.ringrift.operator.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.QueueObservation;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WorkProtectionTest {
    private static final String KARPENTER = "karpenter.sh/do-not-disrupt";
    private static final String AUTOSCALER = "cluster-autoscaler.kubernetes.io/safe-to-evict";
    private static final QueueObservation IDLE = new QueueObservation.Read(Map.of(), Set.of(), Set.of(), Set.of());

    private final Map<String, String> annotations = new HashMap<>();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    @Test
    void aPodIsProtectedWhileItHoldsLastingWork() {
        assertThat(patch(true, busyFor(9))).isZero();
        assertThat(patch(true, busyFor(10))).isOne();
        assertThat(annotations).containsEntry(KARPENTER, "true").containsEntry(AUTOSCALER, "false");
        assertThat(patch(true, busyFor(60))).isZero();

        patch(true, IDLE);
        assertThat(annotations).isEmpty();
    }

    @Test
    void valuesThatAUserSetBeforeStayEvenIfTheyEqualOurs() {
        Map<String, String> users = Map.of(KARPENTER, "true", AUTOSCALER, "true");
        annotations.putAll(users);

        assertThat(patch(true, busyFor(60)) + patch(true, IDLE)).isZero();
        assertThat(annotations).isEqualTo(users);
    }

    @Test
    void aValueThatAUserChangesLaterStays() {
        patch(true, busyFor(60));
        annotations.put(AUTOSCALER, "true");

        patch(true, busyFor(70));
        patch(true, IDLE);

        assertThat(annotations).isEqualTo(Map.of(AUTOSCALER, "true"));
    }

    @Test
    void aPodThatKeepsGettingWorkIsExposedBetweenItemsEveryTenMinutes() {
        patch(true, busyFor(60));
        now = now.plusSeconds(599);
        assertThat(patch(true, busyFor(1))).isZero();

        now = now.plusSeconds(1);
        assertThat(patch(true, busyFor(60))).isZero();
        patch(true, busyFor(1));
        assertThat(annotations).isEmpty();
    }

    @Test
    void anUnreadableQueueChangesNothingButTurningItOffDoes() {
        var unreadable = new QueueObservation.Unreadable("no agent answers");
        patch(true, busyFor(60));
        assertThat(patch(true, unreadable) + patch(true, new QueueObservation.Pending()))
                .isZero();

        patch(false, unreadable);
        assertThat(annotations).isEmpty();
    }

    @Test
    void aClusterWithoutAQueueProtectsNothing() {
        patch(true, busyFor(60));
        patch(true, new QueueObservation.Off());
        assertThat(annotations).isEmpty();
    }

    private QueueObservation busyFor(int seconds) {
        return new QueueObservation.Read(
                Map.of("w-0", new HeldWork(1, "j", now.minusSeconds(seconds))), Set.of(), Set.of(), Set.of());
    }

    /** Applies what is due, and returns the number of patches. */
    private int patch(boolean protect, QueueObservation queue) {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withName("w-0")
                .withAnnotations(annotations)
                .endMetadata()
                .build();
        List<WorkProtection.Change> changes = WorkProtection.changes(List.of(pod), protect, queue, now);
        changes.forEach(change -> change.annotations()
                .forEach((key, value) -> annotations.compute(key, (any, old) -> value.orElse(null))));
        return changes.size();
    }
}
