package io.ringrift.operator.status.memory;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import io.ringrift.operator.api.ConsensusStatus;
import io.ringrift.operator.api.ReplicatedStateStatus;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.rollout.Epochs;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * What a cluster leaves to the next one of its name when its resource is deleted: receivers that check epochs know its last one, and somebody may count on its
 * replicated state. Pure.
 *
 * @param uid of the resource; null where an earlier version noted it, which did so only once it was deleted
 * @param deletedAt RFC 3339; where nobody saw the deletion, when this was noted
 * @param epoch the highest that was seen; null: none was
 * @param state what was remembered of the replicated state; null: there was none
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record FormerCluster(String uid, String deletedAt, Long epoch, ReplicatedStateStatus state) {

    /** Empty where the next one has nothing to go on from. */
    public static Optional<FormerCluster> of(RingRiftCluster cluster, Instant now) {
        RingRiftClusterStatus status = cluster.knownStatus();
        Long epoch = status.consensus() == null ? null : status.consensus().epoch();
        return epoch == null && status.replicatedState() == null
                ? Optional.empty()
                : Optional.of(new FormerCluster(
                        cluster.getMetadata().getUid(), now.toString(), epoch, status.replicatedState()));
    }

    /** Whether it tells of this resource, not of an earlier one of its name. */
    public boolean isOf(RingRiftCluster cluster) {
        return cluster.getMetadata().getUid().equals(uid);
    }

    /** Whether the next cluster would be as well off with the other: it begins with a generation above all epochs, and the log only has to have been as long. */
    public boolean leavesTheSameAs(FormerCluster other) {
        return Objects.equals(uid, other.uid)
                && firstGeneration() == other.firstGeneration()
                && Objects.equals(withoutEntries(state), withoutEntries(other.state));
    }

    private long firstGeneration() {
        return epoch == null ? 0 : Epochs.generationAbove(epoch);
    }

    private static ReplicatedStateStatus withoutEntries(ReplicatedStateStatus state) {
        return state == null ? null : state.withEntries(null).withPosition(null);
    }

    /** With what the next cluster begins. */
    public RingRiftClusterStatus inherited(RingRiftCluster next) {
        ConsensusStatus consensus =
                epoch == null ? null : new ConsensusStatus(null, null, epoch, null, null, List.of(), null);
        return next.knownStatus()
                .with()
                .consensus(consensus)
                // A generation that is lower than the former one's would make whatever is remembered another group's.
                .replicatedState(
                        state == null
                                ? null
                                : state.withRecoveryGeneration(
                                                next.getSpec().consensus().recoveryGeneration())
                                        .withLost(null)
                                        .withInherited(ReplicatedStateStatus.isHeld(state) ? true : null))
                .build();
    }
}
