package io.ringrift.operator.status;

import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterSpec;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.DataDirectory;
import io.ringrift.operator.rollout.UnreachableMembers;
import io.ringrift.operator.validation.StateVolumeValidator;
import io.ringrift.operator.workload.StateVolume;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The condition that says if Raft's log outlives its pods. */
public final class DurabilityCondition {
    static final String CLAIMS_DELETED = "ClaimsDeleted";

    private static final String TYPE = ClusterConditions.DATA_DURABLE;

    private DurabilityCondition() {}

    static void put(
            Conditions conditions,
            RingRiftCluster cluster,
            ClusterObservation seen,
            Optional<ForeignWorkload.State> workload) {
        RingRiftClusterSpec spec = cluster.getSpec();
        Optional<String> missing = workload.orElse(null) instanceof ForeignWorkload.State.Invited invited
                ? StateVolumeValidator.problem(spec, invited.workload())
                : Optional.empty();
        Optional<String> unwritable = unwritable(cluster, seen);
        Optional<String> deleted = deletedClaims(seen);
        if (spec.acceptsLoss()) {
            conditions.put(
                    TYPE,
                    false,
                    "Ephemeral",
                    "spec.ephemeralState is true: keys, work and locks are lost with the voters' pods.");
        } else if (!spec.persistsState() && cluster.knownStatus().holdsState()) {
            conditions.put(
                    TYPE,
                    false,
                    "NoStorage",
                    "The replicated state is in emptyDirs, and is lost with the voters' pods. " + waysOut(spec));
        } else if (!spec.persistsState()) {
            conditions.put(
                    TYPE,
                    false,
                    "NoVolumes",
                    "The cluster has no volumes, so its agents store no keys, work or locks. " + waysOut(spec));
        } else if (missing.isPresent()) {
            conditions.put(TYPE, false, "NoSuchVolume", missing.get() + ".");
        } else if (unwritable.isPresent()) {
            conditions.put(TYPE, false, "VolumeNotWritable", unwritable.get());
        } else if (deleted.isPresent()) {
            conditions.put(TYPE, false, CLAIMS_DELETED, deleted.get());
        } else if (!seen.isDurable(spec)) {
            conditions.put(TYPE, false, "AddingVolumes", adding(spec, seen));
        } else if (spec.storage() != null) {
            conditions.put(TYPE, true, "Volumes", "Each member has its own volume.");
        } else if (StatusReport.is(cluster.knownStatus().conditions(), TYPE)
                || seen.reports().size() == seen.members().size()) {
            conditions.put(TYPE, true, "Volumes", "Each member keeps its state in " + place(cluster) + ".");
        } else {
            conditions.put(
                    TYPE, false, "AddingVolumes", "Not all agents have started with " + place(cluster) + " yet.");
        }
    }

    /** The condition does not apply to the local mode, which has no pods. */
    public static RingRiftClusterStatus removedFrom(RingRiftClusterStatus status) {
        return status.withConditions(status.conditions().stream()
                .filter(condition -> !TYPE.equals(condition.getType()))
                .toList());
    }

    /** Names the agents that cannot write to their volume, and the ways out. */
    static Optional<String> unwritable(RingRiftCluster cluster, ClusterObservation seen) {
        List<String> members = seen.reports().stream()
                .filter(report -> report.dataDirectory() != DataDirectory.WRITABLE)
                .map(AgentReport::nodeId)
                .toList();
        if (!members.isEmpty() && cluster.getSpec().storage() != null) {
            return Optional.of("The agents of " + UnreachableMembers.names(members) + " cannot write to their volumes."
                    + " If the volumes ignore fsGroup, as hostPath and most NFS do, give their roots to the agent's user and"
                    + " delete the pods, or set spec.agent.securityContext.runAsUser to 0. If the pods have no fsGroup, set"
                    + " spec.template.spec.securityContext.fsGroup, which also changes the group and modes of the files on"
                    + " your own volumes.");
        }
        if (members.isEmpty() || cluster.getSpec().stateVolume().isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("The agents of " + UnreachableMembers.names(members) + " cannot write to " + place(cluster)
                + (seen.withDataInEmptyDir().containsAll(members) ? ", and use emptyDirs instead" : "")
                + ". Set spec.agent.securityContext.runAsUser to 0, or chown -R that directory to the agent's user and"
                + " restart the StatefulSet. An fsGroup helps only if pods do not share the volume, and changes the"
                + " group of all its files.");
    }

    /** Names the claims that end with their pods, and the way to new ones. */
    static Optional<String> deletedClaims(ClusterObservation seen) {
        List<String> claims = seen.members().stream()
                .flatMap(member -> Stream.ofNullable(seen.pods().get(member)))
                .flatMap(pod -> pod.deletedClaim().stream())
                .toList();
        if (claims.isEmpty()) {
            return Optional.empty();
        }
        return Optional.of("These PersistentVolumeClaims are being deleted, and end with their pods: "
                + UnreachableMembers.names(claims) + ". Take a backup. Then, at stage 3 or 4 and with 3 or more voters,"
                + " delete one of these pods at a time, and wait until the cluster is Ready again: the new pod gets a"
                + " new claim, and a copy of the state from the others.");
    }

    static String place(RingRiftCluster cluster) {
        return StateVolume.directory(cluster.getMetadata().getName()) + " on volume "
                + cluster.getSpec().stateVolume().orElseThrow();
    }

    private static String adding(RingRiftClusterSpec spec, ClusterObservation seen) {
        List<String> waiting = seen.withDataInEmptyDir();
        String replicas = spec.workloadRef() == null ? "spec.replicas" : "the StatefulSet's replicas";
        return "Raft's log is still in an emptyDir at " + UnreachableMembers.names(waiting)
                + ". Each pod gets its volume when it is replaced; see the condition PodsUpdated."
                + (seen.voters().size() == 1 && waiting.containsAll(seen.voters())
                        ? " The only voter would lose the state: raise " + replicas
                                + " and the voters to 3 until this condition is True."
                        : "");
    }

    private static String waysOut(RingRiftClusterSpec spec) {
        return "Set " + spec.volumeField() + " to keep the state on volumes, or set spec.ephemeralState to true to"
                + " accept its loss with the pods.";
    }
}
