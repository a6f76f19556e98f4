package io.ringrift.operator.podupdate;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.model.Labels;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.DataDirectory;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.workload.TemplateAdditions;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A member's pod as a roll sees it.
 *
 * @param outdated made from another template than the workload has now
 * @param leaving on its way out
 * @param readySince empty: not ready, or leaving
 * @param answers its agent answers the operator
 * @param everReady it is ready, or was
 * @param agentRan its agent has run, so that there may be something on its disk
 * @param cannotWrite its agent says that it cannot write to its volume, so it has no part in elections
 */
@RecordBuilder
public record RollPod(
        String name,
        String uid,
        boolean outdated,
        boolean leaving,
        Optional<Instant> readySince,
        boolean answers,
        boolean everReady,
        boolean agentRan,
        boolean cannotWrite)
        implements RollPodBuilder.With {

    /** Annotations of a pod that tell what it was made from: ours, and that of {@code kubectl rollout restart}. */
    private static final List<String> ORIGIN = List.of(Labels.TEMPLATE, "kubectl.kubernetes.io/restartedAt");

    /**
     * @param template annotations of the workload's template as it is stored now
     * @param report empty if its agent does not answer
     */
    static RollPod of(
            Pod pod,
            Map<String, String> template,
            TemplateAdditions additions,
            RingRiftClusterSpec spec,
            Optional<AgentReport> report) {
        boolean answers = report.isPresent();
        Map<String, String> annotations = orEmpty(pod.getMetadata().getAnnotations());
        PodObservation seen = PodObservation.of(pod, spec, answers);
        return new RollPod(
                pod.getMetadata().getName(),
                pod.getMetadata().getUid(),
                // A recreated StatefulSet has forgotten the last restart, which is no reason for another.
                ORIGIN.stream()
                                .filter(template::containsKey)
                                .anyMatch(key -> !template.get(key).equals(annotations.get(key)))
                        || additions.areMissingIn(pod),
                seen.leaving(),
                seen.ready() ? seen.startedSince().or(() -> readySince(pod)) : Optional.empty(),
                answers,
                seen.everReady(),
                seen.agentRan(),
                report.map(AgentReport::dataDirectory).equals(Optional.of(DataDirectory.UNWRITABLE)));
    }

    /** It never took part in anything, so nothing is lost with it. */
    public boolean neverBegan() {
        return !leaving && !everReady && !answers && !agentRan;
    }

    /** Nothing is left of it: neither its containers nor its agent. */
    public boolean down() {
        return readySince.isEmpty() && !answers;
    }

    private static Optional<Instant> readySince(Pod pod) {
        List<PodCondition> conditions =
                pod.getStatus() == null ? List.of() : pod.getStatus().getConditions();
        return conditions.stream()
                .filter(condition -> "Ready".equals(condition.getType()) && "True".equals(condition.getStatus()))
                .findFirst()
                .map(ready -> ready.getLastTransitionTime() == null
                        ? Instant.EPOCH
                        : Instant.parse(ready.getLastTransitionTime()));
    }

    static Map<String, String> orEmpty(Map<String, String> entries) {
        return entries == null ? Map.of() : entries;
    }
}
