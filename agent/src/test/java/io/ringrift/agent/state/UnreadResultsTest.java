package io.ringrift.agent.state;

import static io.ringrift.agent.state.SweepReplica.HOUR;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Command.NewWork;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.QueueAnswers.Obstacle;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A result that somebody will read is never dropped. Entries of kind 12 also hold single results by default, and refuse
 * one that has no room; {@link FinishedWorkTest} has the rules that replaced those.
 */
class UnreadResultsTest {
    private static final String TYPE = RecordedSweeps.TYPE;
    private static final int LARGE = 500_000;

    private final SweepReplica queue = new SweepReplica();
    private final Replica replica = queue.replica;

    static NewWork heldByDefault(String id, String type, int priority, List<String> inputs) {
        Command.Terms terms = new Command.Terms(60_000, 0, 0, inputs, !inputs.isEmpty(), 72 * HOUR, "", true);
        return new NewWork(Optional.of(id), type, Replica.json("{}"), priority, 1, HOUR, terms);
    }

    private List<String> submit(String prefix, int count) {
        List<String> ids = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
        ids.forEach(id -> replica.add(heldByDefault(id, TYPE, 50, List.of())));
        return ids;
    }

    private List<WorkItem> start(int most) {
        return Stream.generate(() -> queue.start("w", TYPE))
                .limit(most)
                .flatMap(Optional::stream)
                .toList();
    }

    private List<WorkItem> refusedOf(List<WorkItem> running) {
        List<WorkItem> refused = new ArrayList<>(running);
        refused.removeIf(item -> queue.complete(item, LARGE) instanceof Answer.Work);
        return refused;
    }

    private void runUntilWithheld(int bytes) {
        for (List<WorkItem> next = start(1); !next.isEmpty(); next = start(1)) {
            assertThat(queue.complete(next.getFirst(), bytes)).isInstanceOf(Answer.Work.class);
        }
    }

    @Test
    void unreadResultsHoldBackTheirTypeUntilTheyAreRead() {
        replica.writing(EntryKinds.SAFE_RESULTS);
        List<String> ids = submit("a", 100);
        runUntilWithheld(LARGE);
        queue.run("flood", 100, LARGE);

        assertThat(queue.obstacles("a99")).containsExactly(Obstacle.UNCOLLECTED);
        assertThat(ids).allMatch(queue::has);

        queue.bulk(Action.ACKNOWLEDGE, ids.subList(0, 5));
        assertThat(start(1)).hasSize(1);
    }

    @Test
    void aSweepsResultWaitsAtItsWorkerAlsoWithoutACollector() {
        replica.writing(EntryKinds.SAFE_RESULTS);
        queue.ask(RecordedSweeps.submit("s", 1, 50, 0, true).withReading(false));

        List<WorkItem> waiting = refusedOf(start(50));
        queue.run("flood", 100, LARGE);

        assertThat(waiting).isNotEmpty().allMatch(item -> queue.get(item.id()).status() == Status.RUNNING);
        assertThat(RecordedSweeps.progress(replica, "s").held()).isEqualTo(50 - waiting.size());
        assertThat(RecordedSweeps.progress(replica, "s").behind()).isTrue();
    }

    @Test
    void aWaitingResultGivesUpItsWorkerOnlyForOtherWorkAndAtNoCost() {
        replica.writing(EntryKinds.SAFE_RESULTS);
        submit("a", 40);
        WorkItem waiting = refusedOf(start(40)).getFirst();
        replica.pass(30);
        assertThat(Replica.code(queue.complete(waiting, LARGE))).isEqualTo(Answer.Code.LIMIT_EXCEEDED);

        queue.add("other", 0, 1, 0);

        assertThat(Replica.code(queue.complete(waiting, LARGE))).isEqualTo(Answer.Code.STALE_ATTEMPT);
        assertThat(queue.get(waiting.id()).attempts()).isZero();
        assertThat(queue.obstacles(waiting.id())).containsExactly(Obstacle.UNCOLLECTED);
    }

    @Test
    void aWaitingResultWhoseClaimExpiresCostsNoAttempt() {
        replica.writing(EntryKinds.SAFE_RESULTS);
        submit("a", 40);
        WorkItem waiting = refusedOf(start(40)).getFirst();

        replica.pass(61);

        assertThat(queue.get(waiting.id()).status()).isEqualTo(Status.PENDING);
    }

    @Test
    void anAwaitedItemRunsAlthoughItsTypeIsBehindUntilNobodyAsksAnyMore() {
        replica.writing(EntryKinds.SAFE_RESULTS);
        submit("a", 100);
        runUntilWithheld(LARGE);

        queue.bulk(Action.AWAIT, List.of("a98"));
        replica.pass(31);
        queue.bulk(Action.AWAIT, List.of("a99"));

        assertThat(start(2)).extracting(WorkItem::id).containsExactly("a99");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anInputWithoutRoomFailsItsDependantAndNoInputIsDropped(boolean held) {
        replica.writing(EntryKinds.SAFE_RESULTS);
        List<String> inputs = IntStream.range(0, 64).mapToObj(i -> TYPE + i).toList();
        if (held) {
            submit(TYPE, 64);
        } else {
            queue.add(TYPE, 0, 64, 0);
        }
        replica.add(heldByDefault("sum", "sum", 50, inputs));

        while (queue.get("sum").status() == Status.PENDING) {
            assertThat(inputs).allMatch(queue::has);
            queue.complete(start(1).getFirst(), LARGE);
        }

        assertThat(Replica.text(queue.get("sum").outcome())).contains("memory limit", "" + Budget.MAX_BYTES);
        assertThat(submit("next", 1)).allMatch(queue::has);
    }

    @Test
    void inputsRunBeyondTheShareOfTheirType() {
        replica.add(heldByDefault("sum", "sum", 50, submit("a", 40)));

        runUntilWithheld(LARGE);

        assertThat(queue.start("w", "sum")).isPresent();
    }

    @Test
    void smallResultsAndErrorsThatNobodyReadsStallNothing() {
        long limit = 1 << 20;
        queue.ask(new Command.LimitState(limit));

        for (int i = 0; i < 10 * limit / 1_024; i++) {
            submit(i + "-", 1);
            WorkItem item = start(1).getFirst();
            if (i % 10 == 0) {
                queue.fail(item, SweepReplica.document(8_000), false);
            } else {
                assertThat(queue.complete(item, 1_022)).isInstanceOf(Answer.Work.class);
            }
        }

        assertThat(replica.state.use().bytes()).isZero();
    }

    @Test
    void aSweepHoldsEveryResultButNullByDefault() {
        queue.ask(RecordedSweeps.submit("s", 1, 2, 0, false).withTemplate(heldByDefault("", TYPE, 50, List.of())));
        start(2);

        queue.ask(new Command.CompleteWork("s-1", "w", Replica.NOTHING));
        queue.ask(new Command.CompleteWork("s-2", "w", Replica.json("7")));

        assertThat(queue.get("s-1").timeline().holdMillis()).isZero();
        assertThat(queue.get("s-2").timeline().holdMillis()).isPositive();
    }

    @Test
    void aRetriedItemIsHeldAgainUntilItsTimeIsOver() {
        replica.writing(EntryKinds.SAFE_RESULTS);
        submit("a", 1);
        queue.fail(start(1).getFirst(), Replica.NOTHING, false);
        queue.ask(new Command.RetryWork("a0"));
        runUntilWithheld(2_000);

        replica.pass(71 * 3_600);
        assertThat(queue.has("a0")).isTrue();
        replica.pass(2 * 3_600);
        assertThat(queue.has("a0")).isFalse();
    }
}
