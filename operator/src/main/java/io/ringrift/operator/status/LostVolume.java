package io.ringrift.operator.status;

import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Says how to replace a pod whose volume may have gone with its node. Only a person knows that, so nothing is deleted. Pure. */
final class LostVolume {
    private LostVolume() {}

    /** Covers one pod at a time, so that the majority is checked again before the next claim goes. */
    static Optional<String> advice(RingRiftCluster cluster, ClusterObservation seen, boolean raftDecides) {
        return seen.members().stream()
                .map(seen.pods()::get)
                .filter(pod -> pod != null && !pod.pinningClaims().isEmpty())
                .findFirst()
                .map(pod -> pod.name() + " can run only where its volume is: bring that node back, or make room on it. "
                        + (hasMajorityWithLog(seen) || !(raftDecides || mayHaveCopy(cluster.knownStatus(), pod))
                                ? replacement(cluster.getMetadata().getNamespace(), pod)
                                : "Keep its claim, because no majority of the other voters is known to have the log."
                                        + " If that node is gone for good, follow docs/operate/data-loss.md."));
    }

    private static boolean hasMajorityWithLog(ClusterObservation seen) {
        Set<String> voters = seen.raftLeader().map(AgentReport.RaftPeer::voters).orElse(Set.of());
        long withLog = voters.stream()
                .flatMap(voter -> seen.report(voter).stream())
                .flatMap(report -> report.raft().stream())
                .filter(peer -> peer.available() && peer.appliedIndex().isPresent())
                .count();
        return withLog > voters.size() / 2;
    }

    /** While Raft is off, the other copies do not count, because nobody can tell whether their volumes were replaced too. */
    private static boolean mayHaveCopy(RingRiftClusterStatus status, PodObservation pod) {
        return status.suspension() == null
                ? status.holdsState()
                : status.suspension().copies().stream()
                        .anyMatch(copy -> copy.pod().equals(pod.name()));
    }

    private static String replacement(String namespace, PodObservation pod) {
        List<String> claims = pod.pinningClaims();
        String claim = claims.getFirst();
        String safe = "If that node is gone for good, the replicated state does not need the volume. ";
        String deletePod = "kubectl delete pod -n " + namespace + " " + pod.name();
        // A StatefulSet creates only its own claims again, and one of several may be intact.
        if (claims.size() > 1 || !claim.endsWith("-" + pod.name())) {
            return safe + "Of the claims " + String.join(", ", claims)
                    + ", replace only those on that node, which loses your own data in them. Then run `"
                    + deletePod + "`.";
        }
        return safe
                + (claim.equals(ClusterModel.claim(pod.name())) ? "To replace it" : "To give up your own data on it")
                + ", run `kubectl delete pvc -n " + namespace + " " + claim + " && " + deletePod + "`.";
    }
}
