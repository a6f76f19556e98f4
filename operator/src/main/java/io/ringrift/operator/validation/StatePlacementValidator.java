package io.ringrift.operator.validation;

import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RingRiftClusterStatus;
import java.util.Optional;

/**
 * Holds back a new agent image while the cluster has a state but no volumes. The agents of 0.10.0 write to such a
 * state, and later ones refuse, so the update would be an outage.
 */
public final class StatePlacementValidator {
    private StatePlacementValidator() {}

    static Optional<String> problem(RingRiftClusterSpec spec, RingRiftClusterStatus status) {
        String image = spec.agent().image();
        if (image == null || !status.holdsState() || spec.allowsEphemeralState()) {
            return Optional.empty();
        }
        String present =
                AcceptedSpec.recorded(status).map(last -> last.agent().image()).orElse(status.agentImage());
        if (present == null || image.equals(present)) {
            return Optional.empty();
        }
        String held = "spec.agent.image is " + image + ", but the cluster holds keys, work or locks without volumes,"
                + " and the new agents would refuse to add to them. ";
        if (!spec.persistsState()) {
            return Optional.of(held + waysOut(spec));
        }
        boolean unwritable =
                status.conditions().stream().anyMatch(condition -> "VolumeNotWritable".equals(condition.getReason()));
        return unwritable
                ? Optional.of(held + "Set the image back until " + spec.volumeField() + " works, as the condition"
                        + " DataDurable describes, or set spec.ephemeralState to true")
                : Optional.empty();
    }

    /** A sentence without its full stop. */
    public static String waysOut(RingRiftClusterSpec spec) {
        return "Set " + spec.volumeField() + " to keep the state on volumes, or set spec.ephemeralState to true to"
                + " accept its loss with the pods";
    }
}
