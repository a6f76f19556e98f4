package io.ringrift.operator.storage;

import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Obstacle;
import java.util.List;
import java.util.Optional;

/**
 * How far a change of the cluster's volumes has come. Claims are not watched, so the condition {@value #CONDITION} is
 * also the record that a change is unfinished: it is False before the old StatefulSet goes. Pure.
 *
 * @param message a sentence, possibly without its full stop
 * @param storageTooSmall a volume of {@code spec.storage} has not grown, so the size may be set back
 * @param outage the API server could not judge the change, so it may be valid
 */
public record VolumeReport(State state, String message, boolean storageTooSmall, boolean outage) {
    public static final String CONDITION = "VolumesCurrent";

    public static final VolumeReport CURRENT =
            new VolumeReport(State.CURRENT, "No volume change is in progress.", false);

    /** The states, with the reason that the condition gives. */
    public enum State {
        CURRENT("AsRequested"),
        RECREATING("RecreatingStatefulSet"),
        GROWING("Growing"),
        GROWTH_REFUSED("GrowthRefused"),
        CHANGE_REFUSED("ChangeRefused");

        private final String reason;

        State(String reason) {
            this.reason = reason;
        }

        public String reason() {
            return reason;
        }
    }

    public VolumeReport(State state, String message, boolean storageTooSmall) {
        this(state, message, storageTooSmall, false);
    }

    public VolumeReport causedBy(List<Obstacle> obstacles) {
        return new VolumeReport(
                state, message, storageTooSmall, obstacles.stream().anyMatch(Obstacle::outage));
    }

    /** Whether the status has recorded that a change is unfinished. */
    public static boolean isUnfinished(RingRiftClusterStatus status) {
        return status.conditions().stream()
                .anyMatch(condition -> CONDITION.equals(condition.getType()) && "False".equals(condition.getStatus()));
    }

    /** Whether the claims have to be read. A new StatefulSet may find the smaller claims of an earlier one. */
    public static boolean isDue(ClusterModel model, RingRiftClusterStatus status) {
        return isUnfinished(status)
                || StorageOrigin.outdatedWorkload(model).isPresent()
                || (model.existing().isEmpty() && model.spec().hasClaims());
    }

    /** @param refusals why the outdated StatefulSet stays */
    public static VolumeReport refused(List<String> refusals) {
        return new VolumeReport(
                State.CHANGE_REFUSED,
                "The StatefulSet cannot be updated, because " + String.join("; and ", refusals),
                false);
    }

    /**
     * @param recreating the StatefulSet is still the outdated one
     * @param refusal why a claim cannot grow
     */
    public static VolumeReport of(boolean recreating, List<Growth> growths, Optional<String> refusal) {
        boolean tooSmall = growths.stream().anyMatch(Growth::isAgents);
        if (refusal.isPresent()) {
            return new VolumeReport(State.GROWTH_REFUSED, refusal.get(), tooSmall);
        }
        if (recreating) {
            return new VolumeReport(
                    State.RECREATING,
                    "The StatefulSet is being recreated with the new claim templates. Its pods keep running.",
                    tooSmall);
        }
        if (growths.isEmpty()) {
            return CURRENT;
        }
        String driver = growths.stream()
                .flatMap(growth -> growth.driverMessage().stream())
                .findFirst()
                .orElse("kubectl describe pvc -n "
                        + growths.getFirst().claim().getMetadata().getNamespace() + " shows the progress");
        return new VolumeReport(
                State.GROWING,
                "The storage driver has not yet expanded "
                        + ClaimChanges.names(growths.stream().map(Growth::claim).toList()) + "; " + driver,
                tooSmall);
    }

    public boolean isCurrent() {
        return state == State.CURRENT;
    }

    /** The message, if somebody has to act. */
    public Optional<String> problem() {
        return Optional.of(message).filter(any -> state == State.GROWTH_REFUSED || state == State.CHANGE_REFUSED);
    }
}
