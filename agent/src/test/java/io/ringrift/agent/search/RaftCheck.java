package io.ringrift.agent.search;

import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.RaftReport;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;

/** Checks Raft's own invariants, which break long before a client can notice. */
final class RaftCheck {
    /** Ratis changes its log and its configuration one after the other, so only a difference that lasts counts. */
    private static final int LASTING_READINGS = 10;

    private final Cluster cluster;
    private final Map<String, NavigableMap<Long, String>> committedVotersByGroup = new HashMap<>();
    private Map<String, Integer> differences = Map.of();

    RaftCheck(Cluster cluster) {
        this.cluster = cluster;
    }

    void check() {
        Map<String, Integer> lasting = new HashMap<>();
        for (Run run : cluster.living()) {
            try {
                checkLeader(run.report());
                configurationDifference(run)
                        .map(what -> Cluster.name(run.node()) + " " + what)
                        .ifPresent(what -> lasting.put(what, differences.getOrDefault(what, 0) + 1));
            } catch (IllegalStateException closed) {
                cluster.journal().coverage().count("unreadable logs");
            }
        }
        differences = lasting;
        differences.forEach((what, readings) -> {
            if (readings >= LASTING_READINGS * CpuShortage.slowdown()) {
                cluster.journal().fail(Violation.CONFIGURATION, what);
            }
        });
    }

    private void checkLeader(RaftReport leader) {
        if (!leader.leads()) {
            return;
        }
        Optional<String> group = leader.disk().flatMap(PeerDisk::group);
        leader.followers().forEach((id, progress) -> {
            Run follower = cluster.latestRun(Cluster.nodeOf(id.nodeId())).orElseThrow();
            follower.peer()
                    .filter(peer -> peer.getId().toString().equals(id.toString()))
                    .ifPresent(peer -> {
                        long stored = Math.max(
                                peer.getRaftLog().getFlushIndex(),
                                peer.getRaftLog().getSnapshotIndex());
                        if (stored < progress.matchIndex()
                                && peer.getInfo().getCurrentTerm() == leader.term()
                                && follower.report()
                                        .disk()
                                        .flatMap(PeerDisk::group)
                                        .equals(group)) {
                            cluster.journal()
                                    .fail(
                                            Violation.UNSTORED,
                                            id + " has confirmed " + progress.matchIndex() + ", but synced " + stored);
                        }
                    });
        });
    }

    private Optional<String> configurationDifference(Run run) {
        Optional<RaftServer.Division> peer = run.peer();
        Optional<String> group = peer.flatMap(run::groupOf);
        // Ratis takes a snapshot and then its voters in one call, during which it answers nobody.
        if (group.isEmpty() || run.isInstallingSnapshot()) {
            return Optional.empty();
        }
        RaftLog log = peer.get().getRaftLog();
        RaftConfiguration used = peer.get().getRaftConf();
        String voters = names(used.getCurrentPeers());
        NavigableMap<Long, String> committed =
                committedVotersByGroup.computeIfAbsent(group.get(), _ -> new TreeMap<>());
        if (peer.get().getInfo().isLeaderReady()
                && used.getLogEntryIndex() <= log.getLastCommittedIndex()
                && used.equals(peer.get().getRaftConf())) {
            committed.putIfAbsent(used.getLogEntryIndex(), voters);
        }
        // A snapshot may bring later voters under its own index, which is no violation.
        return Optional.ofNullable(committed.floorEntry(log.getLastCommittedIndex()))
                .filter(due -> due.getKey() > used.getLogEntryIndex()
                        || (due.getKey() == used.getLogEntryIndex()
                                && due.getKey() > log.getSnapshotIndex()
                                && !due.getValue().equals(voters)))
                .map(due -> "uses the voters " + used.getLogEntryIndex() + "=" + voters + ", but has committed " + due);
    }

    private static String names(Collection<RaftPeer> peers) {
        return peers.stream()
                .map(peer -> peer.getId().toString())
                .sorted()
                .toList()
                .toString();
    }
}
