package io.ringrift.agent.state;

import static io.ringrift.agent.state.Replica.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Command.NewWork;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueAnswers.Explanation;
import io.ringrift.agent.state.model.QueueAnswers.Obstacle;
import io.ringrift.agent.state.model.QueueAnswers.Receipt;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.model.QueueCommands.Filter;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.timeline.EndCursor;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;

/** A state and its leader, with the steps that tests of sweeps share. */
final class SweepReplica {
    static final long HOUR = 3_600_000;

    final Replica replica = new Replica();

    /** Gets every later command too. */
    Optional<Replica> copy = Optional.empty();

    static NewWork work(String id, String type) {
        return work(id, type, 0);
    }

    static NewWork work(String id, String type, long holdMillis) {
        return new NewWork(
                Optional.of(id),
                type,
                json("{}"),
                50,
                3,
                HOUR,
                new Command.Terms(60_000, 0, 0, List.of(), false, holdMillis));
    }

    static byte[] document(int bytes) {
        return json("\"" + "x".repeat(bytes) + "\"");
    }

    Answer ask(Command command) {
        copy.ifPresent(other -> {
            other.now = replica.now;
            other.askAndPlanRoom(command);
        });
        return replica.askAndPlanRoom(command);
    }

    WorkItem get(String id) {
        return ((Answer.Work) ask(new Command.GetWork(id))).item();
    }

    boolean has(String id) {
        return replica.state.work().find(id).isPresent();
    }

    /** Adds the ids from {@code prefix + from} up to, and without, {@code prefix + to}. The prefix is their type. */
    void add(String prefix, int from, int to, long holdMillis) {
        List<NewWork> all = IntStream.range(from, to)
                .mapToObj(i -> work(prefix + i, prefix, holdMillis))
                .toList();
        assertThat(ask(new Command.AddWork(all))).isInstanceOf(Answer.Added.class);
    }

    List<Receipt> submit(boolean skipsForgotten, NewWork... items) {
        return ((QueueAnswers.Submitted) ask(new QueueCommands.Submit(List.of(items), skipsForgotten))).receipts();
    }

    /** Claims and starts the next item of this type. */
    Optional<WorkItem> start(String node, String type) {
        return ((Answer.Claimed) ask(new Command.ClaimWork(node, Set.of(type), 1)))
                .items().stream()
                        .findFirst()
                        .map(item -> ((Answer.Work) ask(new Command.StartWork(item.id(), node))).item());
    }

    Answer complete(WorkItem item, int bytes) {
        return ask(new Command.CompleteWork(item.id(), item.claimant().orElseThrow(), document(bytes)));
    }

    void fail(WorkItem item, byte[] error, boolean retry) {
        ask(new Command.FailWork(
                item.id(), item.claimant().orElseThrow(), OptionalInt.empty(), error, retry, OptionalLong.empty()));
    }

    /** Adds and completes items, one after the other. */
    void run(String prefix, int count, int resultBytes) {
        for (int i = 0; i < count; i++) {
            add(prefix, i, i + 1, 0);
            complete(start("w", prefix).orElseThrow(), resultBytes);
        }
    }

    QueueAnswers.Changed bulk(Action action, String prefix, Optional<String> after) {
        return (QueueAnswers.Changed) ask(new QueueCommands.Bulk(action, List.of(), Filter.of(prefix), after));
    }

    QueueAnswers.Changed bulk(Action action, List<String> ids) {
        return (QueueAnswers.Changed) ask(new QueueCommands.Bulk(action, ids, Filter.of(""), Optional.empty()));
    }

    QueueAnswers.Ended ended(String prefix, EndCursor cursor, int limit) {
        return (QueueAnswers.Ended) ask(new QueueCommands.ReadEnded(Filter.of(prefix), false, cursor, limit));
    }

    List<Obstacle> obstacles(String id) {
        return ((QueueAnswers.Explained) ask(new QueueCommands.Explain(List.of(id))))
                .items().stream().map(Explanation::obstacle).toList();
    }
}
