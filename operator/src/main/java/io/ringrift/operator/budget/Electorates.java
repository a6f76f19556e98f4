package io.ringrift.operator.budget;

import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Finds in what pods and agents show who makes a leader, and how those stand. Pure. */
public final class Electorates {
    private Electorates() {}

    /**
     * @param raft whether the budget is for Raft's voters
     * @param order in which members should go
     */
    public static Electorate of(ClusterModel model, boolean raft, ClusterObservation seen, Comparator<String> order) {
        List<String> electors = raft ? voters(model, seen) : model.members();
        Set<String> blocked = seen.brokenLinks().cutOff(seen.leader());
        Set<String> cutOff = electors.stream()
                .filter(voter -> raft
                        && (isAbsent(voter, raft, seen) ? isReadyDespiteFault(voter, seen) : blocked.contains(voter)))
                .collect(Collectors.toUnmodifiableSet());
        Set<String> absent = electors.stream()
                .filter(elector -> isAbsent(elector, raft, seen) || cutOff.contains(elector))
                .collect(Collectors.toUnmodifiableSet());
        List<PodObservation> present = electors.stream()
                .filter(elector -> !absent.contains(elector))
                .map(seen.pods()::get)
                .toList();
        Set<String> unready = present.stream()
                .filter(pod -> !pod.ready() || pod.standsBy())
                .map(PodObservation::name)
                .collect(Collectors.toUnmodifiableSet());
        boolean worked = seen.pods().values().stream().anyMatch(PodObservation::everReady);
        return new Electorate(
                electors,
                absent,
                unready,
                byNode(present, order),
                worked,
                !raft,
                raft && !seen.isDurable(model.spec()),
                cutOff,
                Electorate.majorityOf(electors));
    }

    private static List<List<String>> byNode(List<PodObservation> electors, Comparator<String> order) {
        return electors.stream().collect(Collectors.groupingBy(PodObservation::node)).values().stream()
                .map(node ->
                        node.stream().map(PodObservation::name).sorted(order).toList())
                .toList();
    }

    /** While voters are exchanged both the old and the new ones count: Raft itself knows who does. */
    public static List<String> voters(ClusterModel model, ClusterObservation seen) {
        if (seen.isDurable(model.spec()) && !seen.voters().isEmpty()) {
            return seen.voters();
        }
        // Without volumes a voter that ends is out of the group until it is back with a new disk, and is missing all
        // the same.
        return Stream.concat(seen.voters().stream(), model.voters().stream())
                .distinct()
                .toList();
    }

    private static boolean isAbsent(String elector, boolean raft, ClusterObservation seen) {
        return !seen.isPresent(elector) || (raft && isOutsideTheGroup(elector, seen));
    }

    /** A voter stays ready if its workload's volume refuses writes, so that the workload can still be updated. */
    private static boolean isReadyDespiteFault(String voter, ClusterObservation seen) {
        return seen.isPresent(voter)
                && seen.pods().get(voter).ready()
                && seen.leader().isPresent()
                && seen.report(voter).stream()
                        .flatMap(report -> report.faults().stream())
                        .anyMatch(fault -> fault.member().equals(voter));
    }

    /** A newcomer has the log before it votes, and until then its leader cannot hand over. */
    private static boolean isOutsideTheGroup(String elector, ClusterObservation seen) {
        // A new pod can be ready before it has answered the operator.
        return seen.report(elector)
                .flatMap(AgentReport::raft)
                .or(seen::raftLeader)
                .filter(peer -> peer.appliedIndex().isEmpty() || !peer.voters().contains(elector))
                .isPresent();
    }
}
