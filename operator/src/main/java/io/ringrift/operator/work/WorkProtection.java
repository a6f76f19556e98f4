package io.ringrift.operator.work;

import io.fabric8.kubernetes.api.model.Pod;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.observation.QueueObservation;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides which pods carry the annotations that hold off Karpenter and the cluster autoscaler. The operator notes on
 * the pod which of them it has set, and never changes or removes any other value. Pure.
 */
public final class WorkProtection {
    /** Lists the annotations that the operator has set, with commas between. */
    static final String OWNED = RingRiftCluster.GROUP + "/protected-by";

    static final String SINCE = RingRiftCluster.GROUP + "/protected-since";

    public static final String SAFE_TO_EVICT = "cluster-autoscaler.kubernetes.io/safe-to-evict";

    private static final Map<String, String> ANNOTATIONS =
            new TreeMap<>(Map.of("karpenter.sh/do-not-disrupt", "true", SAFE_TO_EVICT, "false"));

    /**
     * For so long a pod stays protected from one item to the next, which keeps patches rare. After that it is exposed
     * while its next item is young, so that an autoscaler that acts at once gets a chance to replace its node.
     */
    private static final Duration ACROSS_ITEMS = Duration.ofMinutes(10);

    private WorkProtection() {}

    /**
     * The annotations to change on one pod.
     *
     * @param annotations by key; empty removes it
     */
    public record Change(Pod pod, Map<String, Optional<String>> annotations) {}

    /**
     * Returns the changes of annotations that are due.
     *
     * @param protect the value of {@code spec.work.protect}
     * @param mayGoRegardless whether the pod's node may go without waiting, so that protection would only hide the warning
     * @param unprotected the operator's values for a pod that is not protected; other annotations are then removed
     */
    public static List<Change> changes(
            List<Pod> pods,
            boolean protect,
            QueueObservation queue,
            Predicate<Pod> mayGoRegardless,
            Map<String, String> unprotected,
            Instant now) {
        List<Change> due = new ArrayList<>();
        for (Pod pod : pods) {
            boolean enabled = protect && !(queue instanceof QueueObservation.Off) && !mayGoRegardless.test(pod);
            // Without a reading no pod is known to have become idle, or busy.
            if (pod.isMarkedForDeletion()
                    || (enabled && !queue.knows(pod.getMetadata().getName()))) {
                continue;
            }
            Map<String, String> present =
                    Objects.requireNonNullElse(pod.getMetadata().getAnnotations(), Map.of());
            boolean wanted = enabled
                    && queue.heldBy(pod.getMetadata().getName())
                            .filter(work -> work.isLasting(now) || isRecent(present.get(SINCE), now))
                            .isPresent();
            Map<String, Optional<String>> changes = annotations(present, wanted, unprotected, now);
            if (!changes.isEmpty()) {
                due.add(new Change(pod, changes));
            }
        }
        return due;
    }

    private static Map<String, Optional<String>> annotations(
            Map<String, String> present, boolean wanted, Map<String, String> unprotected, Instant now) {
        List<String> listed = List.of(present.getOrDefault(OWNED, "").split(","));
        Map<String, Optional<String>> target = new TreeMap<>();
        ANNOTATIONS.forEach((key, value) -> {
            String found = present.get(key);
            if (found == null || found.equals(unprotected.get(key)) || (listed.contains(key) && found.equals(value))) {
                target.put(key, Optional.ofNullable(wanted ? value : unprotected.get(key)));
            }
        });
        Optional<String> owned =
                Optional.of(String.join(",", target.keySet())).filter(keys -> wanted && !keys.isEmpty());
        target.put(OWNED, owned);
        target.put(
                SINCE,
                owned.map(any -> present.getOrDefault(
                        SINCE, now.truncatedTo(ChronoUnit.SECONDS).toString())));
        target.entrySet().removeIf(entry -> entry.getValue().equals(Optional.ofNullable(present.get(entry.getKey()))));
        return target;
    }

    private static boolean isRecent(String since, Instant now) {
        try {
            return since != null && Instant.parse(since).isAfter(now.minus(ACROSS_ITEMS));
        } catch (DateTimeParseException writtenByOthers) {
            return false;
        }
    }
}
