package io.ringrift.agent.config;

/** Where the agent may store new keys, work and locks. */
public enum StateStorage implements Token {
    /** In the data directory, whatever that is. */
    ANY,
    /** Only on a persistent volume. */
    VOLUME,
    /** Nowhere, because the cluster has no volumes. */
    REFUSED
}
