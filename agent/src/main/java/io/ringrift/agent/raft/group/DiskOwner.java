package io.ringrift.agent.raft.group;

import io.ringrift.agent.raft.PeerDisk;
import java.util.Optional;

/**
 * Whose state a disk holds, so that a start under a mistyped name leaves another cluster's state as it is. Pure.
 *
 * @param clusterName of the cluster that this node belongs to
 * @param nodeId of this node
 */
public record DiskOwner(String clusterName, String nodeId) {
    /** What to make of a disk. */
    public enum Verdict {
        /** It is this node's, with its log: the peer goes on from it. */
        GO_ON,
        /** It is new, another node's, or lost its log: a new peer's. */
        START_NEW,
        /** It holds the state of another cluster: nothing is written to it. */
        LEAVE
    }

    /**
     * What a disk remembers.
     *
     * @param disk the peer that it made a node last
     * @param cluster whose state it holds; empty where an agent wrote it that did not note the name
     * @param holdsLog whether the log of that peer's group is there under this cluster's name
     * @param holdsOtherLog whether a group's log is there under another one
     */
    public record Memory(PeerDisk disk, Optional<String> cluster, boolean holdsLog, boolean holdsOtherLog) {}

    /** What to make of a disk that remembers this. */
    public Verdict judge(Memory memory) {
        boolean founded = memory.disk().incarnation() > 0;
        boolean foreign = memory.cluster()
                .map(name -> !name.equals(clusterName))
                .orElse(!memory.holdsLog() && memory.holdsOtherLog());
        if (founded && foreign) {
            return Verdict.LEAVE;
        }
        boolean own = memory.disk().self().nodeId().equals(nodeId) && !foreign;
        return own && (!founded || memory.holdsLog()) ? Verdict.GO_ON : Verdict.START_NEW;
    }

    /** Why nothing is written to a disk that is left as it is, and what to do: the end of a sentence. */
    public String refusal(Memory memory) {
        String other = memory.cluster().map(name -> "of cluster " + name).orElse("of a cluster with another name");
        String start = memory.cluster()
                .map(name -> "start with RINGRIFT_CLUSTER_NAME=" + name)
                .orElse("start with the name that it had");
        return "this disk holds the state %s, and RINGRIFT_CLUSTER_NAME is %s. Nothing was written to it: %s, or set RINGRIFT_DATA_DIR to another directory."
                .formatted(other, clusterName, start);
    }
}
