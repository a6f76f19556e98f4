package io.ringrift.agent.gateway;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.StateLog;
import io.ringrift.agent.state.forward.Outcome;
import io.ringrift.agent.state.model.EntryKinds;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;

/** A leader's log that applies each entry at once. */
final class InstantLog implements StateLog {
    private final ReplicatedState state = new ReplicatedState();
    private Runnable listener = () -> {};
    volatile LongSupplier clock = System::currentTimeMillis;
    /** Decides the outcome of each round of heartbeats. */
    volatile Consumer<Consumer<Boolean>> voters = outcome -> outcome.accept(true);

    synchronized void beginEpoch() {
        state.apply(ReplicatedState.begin(state.epoch() + 1, "leader"));
    }

    @Override
    public synchronized CompletionStage<List<Outcome>> submit(List<byte[]> commands) {
        List<byte[]> results = state.apply(
                        ReplicatedState.batch(EntryKinds.USUAL, state.epoch(), nowMillis(), commands))
                .results();
        listener.run();
        return CompletableFuture.completedFuture(
                results.stream().<Outcome>map(Outcome.Answered::new).toList());
    }

    @Override
    public synchronized void afterEachEntry(Runnable listener) {
        this.listener = listener;
    }

    @Override
    public Confirmation confirmLeadership(Consumer<Boolean> outcome) {
        voters.accept(outcome);
        return () -> {};
    }

    @Override
    public boolean mayAct() {
        return true;
    }

    @Override
    public boolean isLeaseLapsed() {
        return false;
    }

    @Override
    public long nowMillis() {
        return clock.getAsLong();
    }

    @Override
    public synchronized <T> T readLocal(Function<ReplicatedState, T> read) {
        return read.apply(state);
    }
}
