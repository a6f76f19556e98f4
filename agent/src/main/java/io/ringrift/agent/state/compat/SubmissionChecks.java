package io.ringrift.agent.state.compat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.EntryKinds;
import java.io.IOException;

/**
 * Tells workers that their reports may name a submission, as soon as every voter reads that. Such a report may be the
 * first entry of its kind, and until then only the leader knows. Workers of 0.10.0 send none, so they keep the way back.
 */
public final class SubmissionChecks {
    private SubmissionChecks() {}

    /** Returns the encoded answer as a client is to get it. */
    public static byte[] offer(byte[] answer, WritableKinds kinds) {
        if (!kinds.mayBegin(EntryKinds.SAFE_RESULTS)) {
            return answer;
        }
        try {
            return Answer.decode(answer) instanceof Answer.Claimed claimed
                            && !claimed.items().isEmpty()
                    ? new Answer.Claimed(claimed.items(), true).encode()
                    : answer;
        } catch (IOException unreadable) {
            return answer;
        }
    }
}
