package io.ringrift.agent.gateway.waits;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * One kind of long poll that reads what has happened after a cursor. Its command must be a {@link Command.Overview}.
 * The methods that take a command get only those that the feed {@link #serves}.
 *
 * @param <T> a request that waits
 */
public interface Feed<T> {
    /** An empty feed of each kind. */
    static <T> List<Feed<T>> all() {
        return List.of(new KeyFeed<>(), new EndedWorkFeed<>());
    }

    boolean serves(Command command);

    /** Whether the request should be answered now. */
    boolean hasNews(ReplicatedState state, Command command);

    /** The command to go on waiting with after this answer; empty if the answer is for the client. */
    Optional<Command> continuation(Command command, Answer answer);

    /** Adds a request that had no news a moment ago. Entries may have been applied since then. */
    void add(Command command, T who);

    /**
     * Removes and returns the requests that may have news. This runs after every entry, so its cost must depend on the
     * changes since the last call, and not on the number of requests.
     */
    List<T> call(ReplicatedState state);

    /** Removes and returns the requests that wait no longer. */
    List<T> remove(Predicate<T> over);

    int size();
}
