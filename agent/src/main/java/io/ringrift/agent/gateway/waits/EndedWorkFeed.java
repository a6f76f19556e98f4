package io.ringrift.agent.gateway.waits;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueCommands.ReadEnded;
import io.ringrift.agent.state.timeline.EndCursor;
import io.ringrift.agent.state.work.WorkSearch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;

/** Long polls for work items that end. Requests with the same filter and cursor are examined once for all. */
final class EndedWorkFeed<T> implements Feed<T> {
    /** Each cursor moves past the items that did not match, so that no item is examined twice. */
    private Map<ReadEnded, List<T>> waiting = new HashMap<>();

    private long examinedCounter = -1;
    private int size;

    @Override
    public boolean serves(Command command) {
        return command instanceof ReadEnded;
    }

    @Override
    public boolean hasNews(ReplicatedState state, Command command) {
        return !state.work().requests.search.ended(probe(command)).isEmpty();
    }

    @Override
    public Optional<Command> continuation(Command command, Answer answer) {
        ReadEnded read = (ReadEnded) command;
        return !read.after().equals(EndCursor.NOW) && answer instanceof QueueAnswers.Ended page && page.isEmpty()
                ? Optional.of(read.from(page.cursor()))
                : Optional.empty();
    }

    @Override
    public void add(Command command, T who) {
        waiting.computeIfAbsent(probe(command), same -> new ArrayList<>()).add(who);
        size++;
        examinedCounter = -1;
    }

    @Override
    public List<T> call(ReplicatedState state) {
        long counter = state.work().requests.endCounter();
        if (size == 0 || counter == examinedCounter) {
            return List.of();
        }
        examinedCounter = counter;
        List<T> called = new ArrayList<>();
        Map<ReadEnded, List<T>> left = new HashMap<>();
        waiting.forEach((read, requests) -> {
            WorkSearch.Ends page = state.work().requests.search.ended(read);
            if (page.isEmpty()) {
                left.merge(read.from(page.cursor()), requests, (all, more) -> {
                    all.addAll(more);
                    return all;
                });
            } else {
                called.addAll(requests);
            }
        });
        waiting = left;
        size -= called.size();
        return called;
    }

    @Override
    public List<T> remove(Predicate<T> over) {
        List<T> removed = new ArrayList<>();
        waiting.values().forEach(requests -> requests.removeIf(who -> over.test(who) && removed.add(who)));
        waiting.values().removeIf(List::isEmpty);
        size -= removed.size();
        return removed;
    }

    @Override
    public int size() {
        return size;
    }

    /** The cheapest read that shows whether there is news. */
    private static ReadEnded probe(Command command) {
        ReadEnded read = (ReadEnded) command;
        return new ReadEnded(read.filter(), false, read.after(), 1);
    }
}
