package io.ringrift.agent.raft.wire;

/** How a peer gets on with what the others ask it. Thread-safe. */
public interface PeerQuestions {
    /** Whether one question has kept it for as long as a disk that hangs would: before it takes a new term in, Ratis writes that down. */
    boolean isHeldUp();
}
