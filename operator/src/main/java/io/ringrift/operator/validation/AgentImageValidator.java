package io.ringrift.operator.validation;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Release;
import io.ringrift.operator.rollout.AgentVersions;
import java.util.Objects;
import java.util.Optional;

/**
 * Refuses an agent image that is known to skip a release, because its agents could not talk to the running ones. A
 * cluster without pods may skip releases, since each one opens the stored data of all earlier ones. Pure.
 */
final class AgentImageValidator {
    private AgentImageValidator() {}

    /** @param defaultImage the agent that comes with this operator, which may have a digest in place of a tag */
    static Optional<String> problem(
            RingRiftClusterSpec spec, RingRiftClusterStatus status, StatefulSet workload, String defaultImage) {
        String wanted = spec.agent().image() == null
                ? status.agentImage()
                : spec.agent().image();
        Optional<String> present = ClusterModel.agentImageIn(workload).filter(image -> !image.equals(wanted));
        boolean runs =
                status.stage() != null && !Objects.equals(workload.getSpec().getReplicas(), 0);
        if (wanted == null || present.isEmpty() || !runs) {
            return Optional.empty();
        }
        String unset = spec.agent().image() == null ? "unset, which means " : "";
        return release(wanted, defaultImage)
                .flatMap(to -> byAgents(status, to)
                        .or(() -> release(present.get(), defaultImage).flatMap(from -> byImages(from, to))))
                .map(why -> "spec.agent.image is " + unset + wanted + ", but a running cluster moves one release at a"
                        + " time. " + why);
    }

    private static Optional<Release> release(String image, String defaultImage) {
        return Release.ofImage(image).or(() -> Optional.of(Release.CURRENT).filter(any -> image.equals(defaultImage)));
    }

    /** The condition also covers an image without a version, and a roll that has not reached every pod yet. */
    private static Optional<String> byAgents(RingRiftClusterStatus status, Release to) {
        return status.conditions().stream()
                .filter(condition -> AgentVersions.CONDITION.equals(condition.getType())
                        && AgentVersions.TOO_OLD.equals(condition.getReason())
                        && to.next().compareTo(Release.CURRENT) > 0)
                .map(Condition::getMessage)
                .map(message -> message.replaceFirst("\\.$", ""))
                .findFirst();
    }

    private static Optional<String> byImages(Release from, Release to) {
        if (from.isTooOldFor(to)) {
            return Optional.of("It has " + from + ": set the agent of " + from.next() + " first");
        }
        return Optional.of("It has " + from + ": set the agent of that release, or of the one before it")
                .filter(any -> to.isTooOldFor(from));
    }
}
