package io.ringrift.agent.search;

import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;

/** Knows whether more disks were lost than the guarantees cover, since the cluster last settled. Thread-safe. */
final class DiskBudget {
    private final Set<Integer> lostPromises = new HashSet<>();
    private final Set<Integer> lostLogs = new HashSet<>();
    private final Set<Integer> possibleVoters = new HashSet<>();
    private int fewestVoters = Cluster.MAX_MEMBERS;
    private int era;
    private boolean lostWhileRaftRan;
    private boolean founded;
    private boolean recovered;

    /** From now on, the group may have these voters. */
    synchronized void mayVote(List<Integer> voters) {
        possibleVoters.addAll(voters);
        fewestVoters = Math.min(fewestVoters, voters.size());
    }

    /** A recovered group begins with one voter. */
    synchronized void recovering() {
        fewestVoters = 1;
        recovered = true;
    }

    /**
     * Whether these nodes are a majority of any voters that the group can have now. A change passes through groups between the
     * old and the new one, and a voter that stops without a volume shrinks its group.
     */
    synchronized boolean canElect(List<Integer> nodes) {
        long missing = possibleVoters.stream()
                .filter(voter -> !nodes.contains(voter) || lostLogs.contains(voter))
                .count();
        return founded && !recovered && 2 * missing < fewestVoters;
    }

    synchronized boolean canSpare(int node, int members) {
        return isMinorityOfVoters(with(lostLogs, node))
                && 2 * with(lostPromises, node).size() < members;
    }

    synchronized void lost(int node, Stage stage) {
        lostPromises.add(node);
        if (possibleVoters.contains(node)) {
            lostLogs.add(node);
            lostWhileRaftRan |= stage.raftRuns();
        }
    }

    /** A group that never stored anything must start anew by itself, if it lost its disks while Raft was off. */
    synchronized boolean needsRecovery(boolean mayHaveStored) {
        return isExceeded() && (mayHaveStored || lostWhileRaftRan);
    }

    private boolean isExceeded() {
        return !isMinorityOfVoters(lostLogs);
    }

    /** Answers of one era must be consistent. There is none from a lost majority until the cluster has settled. */
    synchronized OptionalInt era() {
        return isExceeded() ? OptionalInt.empty() : OptionalInt.of(era);
    }

    synchronized void settled(Stage stage, List<Integer> voters, boolean mayHaveStored) {
        lostPromises.clear();
        if (stage.raftRuns()) {
            // Voters that stop gracefully hand the state over, so only a recovery excuses its loss.
            era += isExceeded() && (recovered || !mayHaveStored) ? 1 : 0;
            founded = true;
            recovered = false;
            lostLogs.clear();
            lostWhileRaftRan = false;
            possibleVoters.retainAll(voters);
            fewestVoters = voters.size();
        }
    }

    private boolean isMinorityOfVoters(Set<Integer> nodes) {
        return 2 * nodes.stream().filter(possibleVoters::contains).count() < fewestVoters;
    }

    private static Set<Integer> with(Set<Integer> nodes, int node) {
        Set<Integer> more = new HashSet<>(nodes);
        more.add(node);
        return more;
    }
}
