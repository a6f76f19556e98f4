package io.ringrift.agent.state;

import static io.ringrift.agent.state.Replica.code;
import static io.ringrift.agent.state.Replica.json;
import static io.ringrift.agent.state.SweepReplica.HOUR;
import static io.ringrift.agent.state.SweepReplica.work;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueAnswers.Obstacle;
import io.ringrift.agent.state.model.QueueAnswers.Rejection;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.model.QueueCommands.Filter;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.timeline.EndCursor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Listing, following and changing many items by the start of their ids. */
class SweepTest {
    private final SweepReplica queue = new SweepReplica();
    private final Replica replica = queue.replica;

    @Test
    void aLargeSweepIsCancelledInBoundedEntriesAndItsFeedSkipsNothingThatEndedInOneMillisecond() {
        queue.add("a-", 0, 2_500, 0);
        queue.add("a", 0, 1, 0);
        queue.add("b-", 0, 1, 0);

        List<Long> changed = new ArrayList<>();
        Optional<String> after = Optional.empty();
        do {
            QueueAnswers.Changed step = queue.bulk(Action.CANCEL, "a-", after);
            changed.add(step.changed());
            after = step.next();
        } while (after.isPresent());

        assertThat(changed).containsExactly(1_000L, 1_000L, 500L);
        List<String> seen = new ArrayList<>();
        QueueAnswers.Ended page = new QueueAnswers.Ended(List.of(), EndCursor.START, true, false);
        while (page.more()) {
            page = queue.ended("", page.cursor(), 333);
            page.items().forEach(item -> seen.add(item.id()));
        }
        assertThat(seen).hasSize(2_500).doesNotHaveDuplicates().allMatch(id -> id.startsWith("a-"));
        assertThat(queue.ended("", page.cursor(), 1).isEmpty()).isTrue();
    }

    @Test
    void dependantsInASweepAreCancelledAndRetriedWithIt() {
        replica.add("s-z", "t");
        replica.add("s-a", "t", "s-z");

        assertThat(queue.bulk(Action.CANCEL, "s-", Optional.empty()).changed()).isEqualTo(2);
        assertThat(queue.get("s-a").status()).isEqualTo(Status.CANCELLED);
        assertThat(queue.bulk(Action.RETRY, "s-", Optional.empty()).changed()).isEqualTo(2);
        assertThat(queue.get("s-a").lease().dependsOn()).containsExactly("s-z");
    }

    @Test
    void namedItemsThatCannotBeChangedAreReported() {
        queue.add("t", 0, 2, 0);
        queue.start("w", "t");

        QueueAnswers.Changed result = queue.bulk(Action.DELETE, List.of("t0", "t1", "t1", "typo"));

        assertThat(result.changed()).isEqualTo(1);
        assertThat(result.refused()).extracting(Rejection::id).containsExactlyInAnyOrder("t0", "typo");
    }

    @Test
    void aPrefixIsListedInBothOrdersAndCounted() {
        queue.add("a-", 0, 12, 0);
        queue.add("b-", 0, 2, 0);
        queue.complete(queue.start("w", "a-").orElseThrow(), 5_000);

        assertThat(list("a-1", false)).containsExactly("a-1", "a-10", "a-11");
        assertThat(list("a-", true))
                .hasSize(12)
                .startsWith("a-11", "a-10", "a-9")
                .endsWith("a-0");
        assertThat(list("\uffff", false)).isEmpty();
        Answer.Types counts = (Answer.Types) replica.ask(new QueueCommands.Count(Filter.of("a-")));
        assertThat(counts.totals()).containsExactly(11L, 0L, 0L, 1L, 0L, 0L);
    }

    @Test
    void aCursorFromBeforeARestoreSaysSoAndStartsAgain() throws IOException {
        queue.run("a-", 2, 1);
        byte[] backup = Replica.backup(replica.state);
        EndCursor cursor = queue.ended("", EndCursor.NOW, 1).cursor();

        assertThat(replica.restore(backup)).isEqualTo(new Answer.Done());

        QueueAnswers.Ended page = queue.ended("", cursor, 1);
        assertThat(page.missed()).isTrue();
        assertThat(page.items().getFirst().history()).hasSize(1);
        page = queue.ended("", page.cursor(), 1);
        assertThat(page.missed()).isFalse();
        assertThat(page.items()).extracting(WorkItem::id).containsExactly("a-1");
    }

    @Test
    void anAbandonedSweepStopsOnlyItselfAndOnlyUntilItsHoldsExpire() {
        queue.add("a-", 0, 100, HOUR);
        int done = 0;
        for (Optional<WorkItem> item = queue.start("w", "a-"); item.isPresent(); item = queue.start("w", "a-")) {
            queue.complete(item.get(), 270_000);
            done++;
        }
        assertThat(done).as("four fifths of the room").isBetween(70, 80);
        assertThat(queue.obstacles("a-99")).containsExactly(Obstacle.UNCOLLECTED);
        assertThat(replica.state.work().pending(Set.of())).isZero();
        assertThat(replica.state.work().types.all(replica.now).getFirst().claimable())
                .isZero();

        replica.add(work("b-0", "a-", HOUR));
        assertThat(queue.start("w", "a-").orElseThrow().id()).isEqualTo("b-0");
        queue.run("flood-", 40, 1_000_000);
        assertThat(queue.has("a-0")).isTrue();
        replica.pass(3_600);
        queue.ask(new Command.Tick());
        assertThat(queue.obstacles("a-99")).doesNotContain(Obstacle.UNCOLLECTED);
        assertThat(replica.state.work().pending(Set.of("a-"))).isGreaterThanOrEqualTo(100 - done);
    }

    @Test
    void anEarlierItemThatIsSubmittedAgainRunsDespiteTheBackPressure() {
        queue.add("a-", 10, 30, HOUR);
        for (Optional<WorkItem> item = queue.start("w", "a-"); item.isPresent(); item = queue.start("w", "a-")) {
            queue.complete(item.get(), 1_000_000);
        }
        queue.add("a-", 9, 10, HOUR);
        assertThat(queue.start("w", "a-").orElseThrow().id()).isEqualTo("a-9");
    }

    @Test
    void aReportThatFindsNoSpaceCanBeRepeatedUnderItsKey() {
        replica.writing(EntryKinds.SWEEPS);
        queue.add("a-", 0, 40, HOUR);
        List<WorkItem> running = IntStream.range(0, 40)
                .mapToObj(i -> queue.start("w", "a-").orElseThrow())
                .toList();
        running.subList(0, 39).forEach(item -> queue.complete(item, 1_000_000));
        Command last = new Command.CompleteWork("a-39", "w", SweepReplica.document(1_000_000));

        assertThat(code(replica.ask("key", last))).isEqualTo(Answer.Code.LIMIT_EXCEEDED);
        assertThat(replica.state.bytes()).isLessThan(Budget.MAX_BYTES);
        queue.bulk(Action.ACKNOWLEDGE, List.of("a-0"));
        assertThat(replica.ask("key", last)).isInstanceOf(Answer.Work.class);
    }

    @Test
    void workersThatWaitForSpaceDoNotBlockTheItemThatTheSubmitterWaitsFor() {
        replica.writing(EntryKinds.SWEEPS);
        queue.add("a-", 0, 40, HOUR);
        List<WorkItem> running = IntStream.range(0, 40)
                .mapToObj(i -> queue.start("w", "a-").orElseThrow())
                .toList();
        running.subList(1, 39).forEach(item -> queue.complete(item, 1_000_000));
        assertThat(queue.complete(running.getLast(), 1_000_000)).isInstanceOf(Answer.Refusal.class);

        queue.fail(running.getFirst(), json("\"its worker is gone\""), true);

        assertThat(queue.complete(running.getLast(), 1_000_000)).isInstanceOf(Answer.Work.class);
        assertThat(queue.complete(queue.start("w", "a-").orElseThrow(), 1_000_000))
                .isInstanceOf(Answer.Work.class);
    }

    private List<String> list(String prefix, boolean newestFirst) {
        List<String> ids = new ArrayList<>();
        Optional<String> after = Optional.empty();
        do {
            QueueAnswers.Found page = (QueueAnswers.Found)
                    replica.ask(new QueueCommands.Search(Filter.of(prefix), newestFirst, true, after, 2));
            assertThat(page.items()).allMatch(item -> item.outcome().length < 300);
            page.items().forEach(item -> ids.add(item.id()));
            after = page.next();
        } while (after.isPresent());
        return ids;
    }
}
