package io.ringrift.agent.gateway;

import io.ringrift.agent.gateway.waits.Feed;
import io.ringrift.agent.gateway.waits.WaitList;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.finished.Prepared;
import io.ringrift.agent.state.forward.LongPollResult;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import java.time.Duration;
import java.util.Optional;

/** Decides what long polls are told, from one view of the leader's state. Pure. */
final class LongPollAnswers {
    /** A message to another agent has a size limit. So once this much has been read, the rest are told to ask. */
    private static final int MAX_READ_BYTES = 256 << 10;

    /** Whoever waits for a larger answer asks for it, and so meets the limit on large answers. */
    private static final int MAX_ANSWER_BYTES = 32 << 10;

    private final ReplicatedState state;
    private final WaitList<?> waiting;
    private final Duration now;
    private final long stateMillis;
    private int readBytes;

    /** The time is given twice: {@code now} by the agent's clock, and {@code stateMillis} as an entry would bear it. */
    LongPollAnswers(ReplicatedState state, WaitList<?> waiting, Duration now, long stateMillis) {
        this.state = state;
        this.waiting = waiting;
        this.now = now;
        this.stateMillis = stateMillis;
    }

    /** The result for a request that arrives, or whose time is over; {@link LongPollResult.Open} if it has to wait. */
    LongPollResult of(StateRequest request, Duration until) {
        boolean hasTime = now.compareTo(until) < 0;
        Optional<? extends Feed<?>> feed = waiting.feedOf(request.command());
        if (feed.isPresent()) {
            return hasTime && !feed.get().hasNews(state, request.command())
                    ? new LongPollResult.Open()
                    : called(request);
        }
        if (state.longPolls().hasAnswered(request)) {
            return new LongPollResult.Answered(LongPollRequests.NOTHING);
        }
        if (hasTime && isBehindOthers(request)) {
            return new LongPollResult.Open();
        }
        return state.longPolls()
                .inVain(request, stateMillis)
                .<LongPollResult>map(
                        answer -> hasTime ? new LongPollResult.Open() : new LongPollResult.Answered(answer.encode()))
                .orElseGet(() -> called(request));
    }

    /** The result for a request that may get something now. A read gets its answer, which saves a round trip. */
    LongPollResult called(StateRequest request) {
        if (request.command() instanceof Command.Read read && readBytes < MAX_READ_BYTES) {
            Prepared<Answer> prepared = state.prepare(read, request.epoch(), stateMillis);
            if (prepared.bytes() <= MAX_ANSWER_BYTES && !prepared.readsDisk()) {
                byte[] answer = prepared.get().encode();
                readBytes += answer.length;
                return new LongPollResult.Answered(answer);
            }
        }
        return new LongPollResult.Ask();
    }

    /**
     * Whether the result shows a work item that was read under the lease alone. Feeds need no confirmation: their long
     * polls begin with a confirmed read, and their cursors miss nothing.
     */
    static boolean needsConfirmation(StateRequest request, LongPollResult result) {
        return result instanceof LongPollResult.Answered && request.command() instanceof Command.GetWork;
    }

    private boolean isBehindOthers(StateRequest request) {
        return request.command() instanceof Command.AcquireLock acquire
                && request.epoch().orElse(state.epoch()) >= state.epoch()
                && !waiting.isTurnOf(acquire, now)
                && !state.longPolls().isHeldBy(acquire, stateMillis);
    }
}
