package io.ringrift.agent.gateway.waits;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.kv.KeyWaiters;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** Long polls for changes of keys. */
final class KeyFeed<T> implements Feed<T> {
    private final KeyWaiters<T> waiters = new KeyWaiters<>();

    @Override
    public boolean serves(Command command) {
        return command instanceof Command.WatchKeys;
    }

    @Override
    public boolean hasNews(ReplicatedState state, Command command) {
        return state.journal().hasNews((Command.WatchKeys) command);
    }

    @Override
    public Optional<Command> continuation(Command command, Answer answer) {
        Command.WatchKeys watch = (Command.WatchKeys) command;
        return watch.after().isPresent()
                        && answer instanceof Answer.Changes page
                        && page.changes().isEmpty()
                ? Optional.of(watch.from(page.cursor()))
                : Optional.empty();
    }

    @Override
    public void add(Command command, T who) {
        waiters.add((Command.WatchKeys) command, who);
    }

    @Override
    public List<T> call(ReplicatedState state) {
        return waiters.call(state.journal());
    }

    @Override
    public List<T> remove(Predicate<T> over) {
        return waiters.remove(over);
    }

    @Override
    public int size() {
        return waiters.size();
    }
}
