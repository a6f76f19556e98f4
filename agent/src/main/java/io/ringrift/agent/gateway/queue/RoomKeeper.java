package io.ringrift.agent.gateway.queue;

import io.ringrift.agent.state.StateLog;
import io.ringrift.agent.state.finished.Usage;
import io.ringrift.agent.state.forward.Outcome;
import io.ringrift.agent.state.forward.StateLogException;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.StateRequest;
import io.ringrift.agent.state.room.RoomPlanner;
import io.ringrift.agent.state.room.WaitWarnings;
import java.lang.System.Logger.Level;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;

/**
 * While this node leads, proposes what {@link RoomPlanner} decides. It looks after every entry, because results can
 * fill a small volume between two looks of the housekeeper. Thread-safe.
 */
public final class RoomKeeper {
    private final System.Logger logger = System.getLogger(RoomKeeper.class.getName());
    private final StateLog log;
    private final UnaryOperator<Usage> limit;
    private final WaitWarnings warnings = new WaitWarnings();
    private final AtomicBoolean underWay = new AtomicBoolean();

    /** @param limit lets the fault search shrink the agreed limit */
    public RoomKeeper(StateLog log, UnaryOperator<Usage> limit) {
        this.log = log;
        this.limit = limit;
    }

    /** Proposes what is due, unless an earlier decision is still on its way. */
    public void look() {
        if (!underWay.compareAndSet(false, true)) {
            return;
        }
        List<byte[]> due = List.of();
        try {
            due = log.readLocal(state -> RoomPlanner.next(state.work(), limit.apply(state.finishedLimit()))).stream()
                    .map(command -> StateRequest.of(command).encode())
                    .toList();
        } catch (StateLogException stoppedMeanwhile) {
            logger.log(Level.DEBUG, "[Raft] {0}", stoppedMeanwhile.getMessage());
        } finally {
            underWay.set(!due.isEmpty());
        }
        if (!due.isEmpty()) {
            log.submit(due).thenAccept(outcomes -> {
                underWay.set(false);
                // The entries that were applied meanwhile got no look. After a refusal, the housekeeper tries again.
                if (outcomes.stream().allMatch(RoomKeeper::isDone)) {
                    look();
                }
            });
        }
    }

    private static boolean isDone(Outcome outcome) {
        return outcome instanceof Outcome.Answered(var answer) && Arrays.equals(answer, new Answer.Done().encode());
    }

    /** Logs the work that waits for room. Call it regularly, from one thread. */
    public void warn() {
        long now = log.nowMillis();
        log.readLocal(state -> warnings.next(state.work(), now))
                .forEach(warning -> logger.log(Level.WARNING, "[Work] {0}", warning));
    }
}
