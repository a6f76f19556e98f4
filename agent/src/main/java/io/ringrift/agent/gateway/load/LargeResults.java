package io.ringrift.agent.gateway.load;

import io.ringrift.agent.state.StateLog;
import io.ringrift.agent.state.forward.StateLogException;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.vertx.core.Future;
import java.util.Optional;
import java.util.function.Supplier;

/** Lets the leader refuse a large result that has no room, before every voter writes it. On one event loop only. */
public final class LargeResults {
    private final StateLog log;
    /** The results that are on their way through the log. */
    private long proposedBytes;

    public LargeResults(StateLog log) {
        this.log = log;
    }

    public Future<byte[]> admit(Command.CompleteWork complete, Supplier<Future<byte[]>> propose) {
        int bytes = complete.result().length;
        Optional<Answer> refusal = refusal(complete.id(), complete.node(), bytes);
        if (refusal.isPresent()) {
            return Future.succeededFuture(refusal.get().encode());
        }
        proposedBytes += bytes;
        return propose.get().andThen(applied -> proposedBytes -= bytes);
    }

    /** Empty if there is room, or if only the log can tell. */
    public Optional<Answer> refusal(String id, String node, int bytes) {
        try {
            long now = log.nowMillis();
            return log.mayAct()
                    ? log.readLocal(state -> state.work().earlyRefusal(id, node, bytes, proposedBytes, now))
                    : Optional.empty();
        } catch (StateLogException stopped) {
            return Optional.empty();
        }
    }
}
