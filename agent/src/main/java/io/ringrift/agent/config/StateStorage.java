package io.ringrift.agent.config;

/** Where the agent may store new keys, work and locks. */
public enum StateStorage implements Token {
    /** In the data directory, whatever that is. */
    ANY,
    /** The same, and the owner accepts the loss of the state. */
    EPHEMERAL,
    /** Only on a persistent volume. */
    VOLUME,
    /** Nowhere, because the cluster has no volumes. */
    REFUSED;

    /** Whether a write that only lost disks had is impossible, or may be dropped. */
    public boolean promisesNoDurability() {
        return this == EPHEMERAL || this == REFUSED;
    }
}
