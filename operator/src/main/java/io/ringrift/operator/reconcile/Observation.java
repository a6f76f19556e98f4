package io.ringrift.operator.reconcile;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.api.HooksSpec;
import io.ringrift.operator.api.LogPosition;
import io.ringrift.operator.api.PrometheusSpec;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.drill.ProbeResults;
import io.ringrift.operator.injection.ForeignWorkload;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.node.NodeView;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.observation.RecentIncidents;
import io.ringrift.operator.observation.SuspendedWork;
import io.ringrift.operator.rollout.HookVerdict;
import io.ringrift.operator.rollout.QueryResults;
import io.ringrift.operator.rollout.soak.SoakInput;
import io.ringrift.operator.status.StatusReport;
import io.ringrift.operator.validation.AcceptedSpec;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * What the observe step found of one resource.
 *
 * @param cluster with the accepted spec
 * @param foreign the workload that the resource refers to, if it does
 * @param agentImage the agents' image if the spec names none
 * @param pods all that carry the cluster's label, members or not
 * @param poolPods the pods of its pools; empty unless the cluster is stopping or its credential is being rotated
 * @param seen the members' pods and their agents' replies
 * @param complete every agent has been asked once; until then nobody can say how the cluster is
 * @param writtenGroup the Raft group that holds state by an agent's event, if the status does not name it yet
 * @param logPosition what a Raft leader said last of its log
 * @param highestGeneration the highest number of a configuration that can be seen anywhere
 * @param verdict what the resource's gate hook says to the next step; empty if it has none
 * @param queries what Prometheus has answered to the resource's queries
 * @param probes what the agents have answered during a drill
 * @param suspendedWork what the voters have said of a queue that is off
 * @param secrets waits for the cluster's Secrets, which are read in the background while the plan is recorded
 */
record Observation(
        RingRiftCluster cluster,
        AcceptedSpec accepted,
        Optional<StatefulSet> foreign,
        String agentImage,
        ClusterModel model,
        List<Pod> pods,
        List<Pod> poolPods,
        ClusterObservation seen,
        boolean complete,
        Optional<String> writtenGroup,
        Optional<LogPosition> logPosition,
        long highestGeneration,
        Optional<HookVerdict> verdict,
        QueryResults queries,
        ProbeResults probes,
        List<SuspendedWork> suspendedWork,
        QueueObservation queue,
        NodeView nodes,
        Supplier<Map<String, Secret>> secrets,
        Instant now) {

    ResourceID id() {
        return ResourceID.fromResource(cluster);
    }

    /** Whether the workload that the resource refers to may get the agent; empty if it refers to none. */
    Optional<ForeignWorkload.State> workload() {
        return ForeignWorkload.state(cluster, foreign);
    }

    HooksSpec hooks() {
        return model.spec().rollout().knownHooks();
    }

    PrometheusSpec prometheus() {
        return model.spec().rollout().knownPrometheus();
    }

    SoakInput soakInput() {
        return SoakInput.of(
                RecentIncidents.of(pods, seen),
                cluster.knownStatus().knownDrills(),
                model.spec().rollout().knownMaxIncidents(),
                ReleaseProgress.of(this),
                now);
    }

    /** How long the status has said that nobody leads. */
    Duration leaderless() {
        return StatusReport.leaderless(cluster.knownStatus(), now);
    }
}
