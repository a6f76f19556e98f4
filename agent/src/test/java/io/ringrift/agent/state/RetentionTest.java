package io.ringrift.agent.state;

import static io.ringrift.agent.state.Replica.json;
import static io.ringrift.agent.state.Replica.text;
import static io.ringrift.agent.state.SweepReplica.HOUR;
import static io.ringrift.agent.state.SweepReplica.document;
import static io.ringrift.agent.state.SweepReplica.work;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Command.NewWork;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueAnswers.Disposition;
import io.ringrift.agent.state.model.QueueAnswers.Receipt;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.model.QueueCommands.Filter;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.timeline.EndCursor;
import io.ringrift.agent.state.timeline.Retention;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

/** What is forgotten when, what is said of it afterwards, and the way from the old rules to the new ones and back. */
class RetentionTest {
    private final SweepReplica queue = new SweepReplica();
    private final Replica replica = queue.replica;

    @Test
    void completedWorkStaysADayAndFailedWorkAWeek() {
        queue.run("good-", 1, 1);
        failOne("bad");

        replica.pass(24 * 3_600 - 1);
        assertThat(queue.has("good-0")).isTrue();
        replica.pass(1);
        assertThat(queue.has("good-0")).isFalse();
        replica.pass(6 * 24 * 3_600 - 1);
        assertThat(queue.has("bad")).isTrue();
        replica.pass(1);
        assertThat(queue.has("bad")).isFalse();

        assertThat(notFound("good-0").message()).contains("forgotten", "24 h", "7 days");
        assertThat(notFound("good-0").details()).containsEntry("reason", "forgotten");
        assertThat(notFound("godo-0").message()).doesNotContain("forgotten");
    }

    @Test
    void moreThanTenThousandItemsStayIfThereIsSpace() {
        queue.run("small-", 10_100, 1);
        assertThat(queue.has("small-0")).isTrue();
    }

    @Test
    void aFloodLosesItsOwnResultsAndNeitherFailuresNorThoseOfOthers() {
        failOne("bad");
        queue.run("other-", 100, 1_000);
        EndCursor cursor = queue.ended("", EndCursor.NOW, 1).cursor();

        queue.run("flood-", 150, 270_000);

        assertThat(List.of("bad", "other-0", "flood-149")).allMatch(queue::has);
        assertThat(queue.has("flood-0")).isFalse();
        assertThat(queue.ended("other-", cursor, 1).missed()).isFalse();
        QueueAnswers.Ended page = queue.ended("flood-", cursor, 1);
        assertThat(page.missed()).isTrue();
        assertThat(queue.ended("flood-", page.cursor(), 1).missed())
                .as("it was reported")
                .isFalse();
    }

    @Test
    void aStateFullOfFailuresStillKeepsTheLatestResult() {
        for (int i = 0; i < 30; i++) {
            replica.add(work("bad-" + i, "bad"));
            queue.fail(queue.start("w", "bad").orElseThrow(), document(1_000_000), false);
        }
        queue.run("good-", 3, 1_000_000);
        assertThat(List.of("good-2", "bad-29")).allMatch(queue::has);
    }

    @Test
    void aRepeatedSubmissionSkipsWhatWasForgottenForLackOfSpace() {
        queue.run("s-", 40, 1_000_000);

        assertThat(queue.submit(true, work("s-0", "s-"), work("s-00", "s-"), work("s-39", "s-"), work("s-38", "other")))
                .extracting(Receipt::disposition)
                .containsExactly(Disposition.FORGOTTEN, Disposition.CREATED, Disposition.EXISTS, Disposition.DIFFERS);
        assertThat(queue.submit(false, work("s-1", "s-")).getFirst().disposition())
                .isEqualTo(Disposition.CREATED);
        queue.bulk(Action.DELETE, "s-", Optional.empty());
        assertThat(queue.submit(true, work("s-0", "s-")).getFirst().disposition())
                .isEqualTo(Disposition.CREATED);
    }

    @Test
    void submittedWorkLeavesSpaceForKeysLocksAndAnUrgentItem() {
        int count = 0;
        while (addLarge("bulk-" + count, 50) instanceof Answer.Added) {
            count++;
        }
        assertThat(count).isGreaterThan(5_000);
        assertThat(((Answer.Refusal) addLarge("more", 50)).details()).containsEntry("retry", "later");
        assertThat(addLarge("urgent", 1_000)).isInstanceOf(Answer.Added.class);
        for (int i = 0; i < 500; i++) {
            assertThat(replica.ask(new Command.PutKey("k" + i, document(1_000), OptionalLong.empty())))
                    .isNotInstanceOf(Answer.Refusal.class);
        }
        assertThat(replica.ask(new Command.AcquireLock("lock", "a", HOUR))).isInstanceOf(Answer.Held.class);
    }

    @Test
    void theLeaderLengthensTheRetentionAtOnceAndShortensItOnlyAfterAWhile() {
        Retention month = new Retention(720 * HOUR, 720 * HOUR);
        replica.ask(RuleUpdates.next(replica.state, month, Duration.ZERO).orElseThrow());
        queue.run("a-", 1, 1);
        replica.pass(48 * 3_600);
        assertThat(queue.has("a-0")).isTrue();

        assertThat(RuleUpdates.next(replica.state, Retention.DEFAULT, Duration.ZERO))
                .isEmpty();
        replica.ask(RuleUpdates.next(replica.state, Retention.DEFAULT, Duration.ofMinutes(1))
                .orElseThrow());
        replica.pass(1);
        assertThat(queue.has("a-0")).isFalse();
    }

    @Test
    void workFromBeforeTheUpgradeIsInTheFeedAndSurvivesADowngrade() throws IOException {
        Replica old = new Replica().writing(EntryKinds.FIRST);
        old.add("a", "t");
        old.ask(new Command.CompleteWork(old.start("w").id(), "w", json("7")));
        byte[] before = Replica.snapshot(old.state);
        assertThat(RuleUpdates.next(old.state, Retention.DEFAULT, Duration.ZERO))
                .contains(new QueueCommands.Upgrade());

        old.ask(new QueueCommands.Upgrade());
        assertThat(old.snapshot()[0]).isEqualTo((byte) Formats.SWEEPS);
        Answer feed = old.ask(new QueueCommands.ReadEnded(Filter.of(""), false, EndCursor.START, 9));
        assertThat(((QueueAnswers.Ended) feed).items()).extracting(WorkItem::id).containsExactly("a");
        old.ask("remembered", new Command.GetWork("a"));

        old.ask(new QueueCommands.Downgrade());
        assertThat(old.snapshot()[0]).isEqualTo(before[0]);
        assertThat(text(((WorkItem) Replica.restored(old.snapshot())
                                .work()
                                .find("a")
                                .orElseThrow())
                        .outcome()))
                .isEqualTo("7");
        assertThat(old.state.needsUpgrade()).isTrue();
    }

    private Answer addLarge(String id, int priority) {
        return replica.ask(
                new Command.AddWork(List.of(new NewWork(Optional.of(id), "t", document(4_096), priority, 3, HOUR))));
    }

    private void failOne(String id) {
        replica.add(work(id, id));
        queue.fail(queue.start("w", id).orElseThrow(), json("\"why\""), false);
    }

    private Answer.Refusal notFound(String id) {
        return (Answer.Refusal) replica.ask(new Command.GetWork(id));
    }
}
