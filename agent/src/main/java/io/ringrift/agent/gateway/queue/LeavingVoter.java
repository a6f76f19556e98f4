package io.ringrift.agent.gateway.queue;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.gateway.api.StateApi;
import io.ringrift.agent.membership.Member;
import io.ringrift.agent.state.StateLog;
import io.ringrift.agent.state.forward.StateLogException;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.StateRequest;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.internal.ContextInternal;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Keeps interruptions possible while this voter is away. An older leader takes an absent voter to read only the kinds of
 * entries that the log holds already, so a voter writes one of {@link EntryKinds#CORDONS} before it leaves. It does so
 * only while members hold work, because older versions cannot open such a log.
 */
public final class LeavingVoter {
    private static final long TIMEOUT_MILLIS = 1_000;

    private final ContextInternal context;
    private final Supplier<AgentView> view;
    private final StateLog log;
    private final StateApi state;

    /** {@code state} is called on {@code context}. */
    public LeavingVoter(ContextInternal context, Supplier<AgentView> view, StateLog log, StateApi state) {
        this.context = context;
        this.view = view;
        this.log = log;
        this.state = state;
    }

    /** Ends within a second on the caller's context, and never fails: with older voters nothing can be done. */
    public Future<Void> prepare() {
        if (!isNeeded()) {
            return Future.succeededFuture();
        }
        Promise<Void> done = context.owner().getOrCreateContext().promise();
        context.runOnContext(here -> state.ask(StateRequest.of(new Command.AdoptCordons()))
                .timeout(TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .onComplete(over -> done.complete()));
        return done.future();
    }

    private boolean isNeeded() {
        try {
            Set<String> claimants = log.readLocal(applied -> applied.kinds().applied() < EntryKinds.CORDONS
                    ? applied.work().claimants()
                    : Set.of());
            return view.get().members().stream().map(Member::nodeId).anyMatch(claimants::contains);
        } catch (StateLogException noVoter) {
            return false;
        }
    }
}
