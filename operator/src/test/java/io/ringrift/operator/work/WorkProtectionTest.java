package io.ringrift.operator.work;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.ringrift.operator.observation.Demand;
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
    private static final QueueObservation IDLE = new QueueObservation.Read(Demand.NONE, Map.of(), Map.of(), Set.of());

    private final Map<String, String> annotations = new HashMap<>();
    private Map<String, String> unprotected = Map.of();
    private boolean terminating;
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

    @Test
    void aPodOnANodeThatGoesRegardlessLosesItsProtectionEvenWithoutAQueue() {
        patch(true, busyFor(60));
        terminating = true;
        patch(true, new QueueObservation.Unreadable("no agent answers"));
        assertThat(annotations).isEmpty();
        assertThat(patch(true, busyFor(70))).isZero();
    }

    @Test
    void aPoolPodIsSafeToEvictExceptWhileItIsProtected() {
        unprotected = Map.of(AUTOSCALER, "true");
        patch(false, IDLE);
        assertThat(annotations).isEqualTo(unprotected);
        patch(true, busyFor(60));
        assertThat(annotations).containsEntry(AUTOSCALER, "false");
        patch(true, IDLE);
        assertThat(annotations).isEqualTo(unprotected);
        annotations.put(AUTOSCALER, "false");
        assertThat(patch(true, IDLE)).isZero();
    }

    private QueueObservation busyFor(int seconds) {
        return new QueueObservation.Read(
                Demand.NONE, Map.of("w-0", new HeldWork(1, "j", now.minusSeconds(seconds))), Map.of(), Set.of());
    }

    /** Applies what is due, and returns the number of patches. */
    private int patch(boolean protect, QueueObservation queue) {
        Pod pod = new PodBuilder()
                .withNewMetadata()
                .withName("w-0")
                .withAnnotations(annotations)
                .endMetadata()
                .build();
        List<WorkProtection.Change> changes =
                WorkProtection.changes(List.of(pod), protect, queue, any -> terminating, unprotected, now);
        changes.forEach(change -> change.annotations()
                .forEach((key, value) -> annotations.compute(key, (any, old) -> value.orElse(null))));
        return changes.size();
    }
}
