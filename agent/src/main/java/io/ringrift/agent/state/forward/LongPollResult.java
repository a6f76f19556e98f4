package io.ringrift.agent.state.forward;

import io.ringrift.agent.state.model.Answer;

/** What whoever waits for work or a lock can be told. */
public sealed interface LongPollResult {
    /** Now there may be something to be had: ask for it. */
    record Ask() implements LongPollResult {}

    /**
     * The time is over, a read has its answer, or the request's key has its answer from before.
     *
     * @param answer what asking would have come to, an encoded {@link Answer}; for who has a key, asking says it
     */
    record Answered(byte[] answer) implements LongPollResult {}

    /** Nothing yet: wait on, at whoever leads now. */
    record Open() implements LongPollResult {}
}
