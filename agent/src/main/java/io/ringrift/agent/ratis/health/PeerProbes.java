package io.ringrift.agent.ratis.health;

/** Shows whether other peers answer on the connections that Raft itself uses. Thread-safe. */
public interface PeerProbes {
    /** Asks the named peer something that Ratis never sees, and does not wait for the answer. */
    void ping(String peer);

    /** How many questions of any kind the named peer has answered or refused. */
    long answers(String peer);
}
