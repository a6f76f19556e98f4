package io.ringrift.operator.rollout.soak;

/** How far the members' pods have followed the spec. */
public enum PodsState {
    /** The cluster is scaled to zero. */
    STOPPED,
    /** The cluster was scaled to zero, and has not become healthy since. */
    RESTARTING,
    /** A pod is still to be replaced. */
    OUTDATED,
    /** None is outdated, but one is missing or not ready. */
    STARTING,
    /** There is nothing to wait for. */
    SETTLED
}
