package io.ringrift.agent.handover;

/** How a task has ended. */
public enum TaskEnd {
    /** Its client released it without a failure. */
    FINISHED,
    /** Its process was killed, has exited without a release, or is frozen. */
    DIED,
    /** Its function has failed. */
    FAILED
}
