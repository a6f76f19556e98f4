package io.ringrift.operator.disruption;

import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.api.SuspensionStatus;
import io.ringrift.operator.injection.Injection;
import io.ringrift.operator.injection.StuckPods;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Ordinals;
import io.ringrift.operator.suspension.StateCopies;
import java.util.Optional;

/**
 * Keeps a suspended state alive while an adopted StatefulSet's pods are replaced. The operator must not stop that, so it runs
 * Raft in the shadow meanwhile. A new voter is ready only once it has the log, which makes the rolling update wait.
 */
public final class RollShadow {
    private RollShadow() {}

    /** Returns the model with Raft in the shadow, if that is needed and the spec does not ask for it. */
    public static Optional<ClusterModel> model(DisruptionView view) {
        RingRiftClusterSpec spec = view.model().spec();
        return view.adopted()
                .filter(workload -> !spec.consensus().shadow() && isNeeded(view, workload))
                .map(any -> view.model()
                        .withSpec(spec.withConsensus(spec.consensus().withShadow(true))));
    }

    /** Whether Kubernetes has yet to replace a pod. */
    static boolean isRolling(DisruptionView view, StatefulSet workload) {
        int partition = Injection.partition(workload);
        return Injection.rolls(workload)
                && workload.getStatus() != null
                && view.pods().stream()
                        .filter(pod -> pod.hasOwnerReferenceFor(workload))
                        .anyMatch(pod -> Ordinals.of(pod) >= partition && !StuckPods.isUpdated(pod, workload));
    }

    private static boolean isNeeded(DisruptionView view, StatefulSet workload) {
        SuspensionStatus suspension = view.status().suspension();
        if (suspension == null
                || !view.status().holdsState()
                || view.model().ephemeralState()
                || suspension.voters() < 2) {
            return false;
        }
        RolloutStatus rollout = view.status().rollout();
        boolean atRisk = !StateCopies.atRisk(view.cluster(), view.status()).isEmpty();
        // A new voter has the log a moment before the group counts on it.
        boolean joining = !rollout.nextVoters().isEmpty()
                || rollout.voters().stream()
                        .map(view.seen().pods()::get)
                        .anyMatch(pod -> pod == null || !pod.everReady());
        int copies = suspension.copies().size();
        boolean canCopy = 2 * copies > suspension.voters() || StateCopies.haveLeader(view.status(), view.seen());
        return (atRisk && (joining || isRolling(view, workload))) || (copies < suspension.voters() && canCopy);
    }
}
