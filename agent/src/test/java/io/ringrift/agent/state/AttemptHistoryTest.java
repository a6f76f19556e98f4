package io.ringrift.agent.state;

import static io.ringrift.agent.state.Replica.json;
import static io.ringrift.agent.state.Replica.text;
import static io.ringrift.agent.state.SweepReplica.HOUR;
import static io.ringrift.agent.state.SweepReplica.work;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Command.NewWork;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueAnswers.Obstacle;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.timeline.Attempt;
import io.ringrift.agent.state.timeline.Attempt.Outcome;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** How attempts end after the upgrade, what they cost, and what is recorded of them. */
class AttemptHistoryTest {
    private final SweepReplica queue = new SweepReplica();
    private final Replica replica = queue.replica;

    @Test
    void aSuccessKeepsTheEarlierErrors() {
        replica.add(work("a", "t"));
        long first = replica.now;
        queue.fail(start("n1"), json("\"CUDA \\\"oom\\\"\\n\\u00e4" + "x".repeat(900) + "\""), true);
        start("n2");
        replica.pass(61);
        WorkItem last = start("n3");
        replica.pass(5);
        queue.complete(last, 1);

        List<Attempt> history = queue.get("a").history();
        assertThat(history)
                .extracting(Attempt::number, Attempt::node, Attempt::outcome)
                .containsExactly(
                        tuple(1, "n1", Outcome.FAILED),
                        tuple(2, "n2", Outcome.NO_HEARTBEAT),
                        tuple(3, "n3", Outcome.COMPLETED));
        assertThat(history.getFirst().error())
                .startsWith("CUDA \"oom\"\n\u00e4x")
                .hasSize(255);
        assertThat(history.getFirst().startedMillis()).isEqualTo(first);
        assertThat(history.getLast().endedMillis() - history.getLast().startedMillis())
                .isEqualTo(5_000);
    }

    @Test
    void postponingCostsNothingHoweverOftenAndPushesNoErrorOutOfTheHistory() {
        replica.add(work("a", "t"));
        queue.fail(start("n1"), json("1"), true);
        queue.fail(start("n1"), json("2"), true);
        for (int i = 0; i < 1_100; i++) {
            postpone(start("n1"), 0);
        }
        postpone(start("n1"), 24 * HOUR);

        WorkItem item = queue.get("a");
        assertThat(item.attempts()).isEqualTo(2);
        assertThat(item.lease().history().interruptions()).isZero();
        assertThat(item.history())
                .extracting(Attempt::error)
                .hasSize(7)
                .startsWith("1", "2")
                .endsWith("no input");
        assertClaimableAfter(24 * 3_600);
    }

    @Test
    void aLongRetryPauseIsNotShortened() {
        replica.add(new NewWork(
                Optional.of("a"), "t", json("{}"), 50, 3, HOUR, new Command.Terms(0, 0, 48 * HOUR, List.of())));
        queue.fail(start("n1"), json("1"), true);
        assertClaimableAfter(48 * 3_600);
    }

    @Test
    void anEvictionChargesWhatWasGivenBackOnceEvenIfItRunsAgain() {
        replica.add(work("a", "t"));
        interrupt(start("pod-1"));
        WorkItem again = start("pod-2");

        assertThat(evict("pod-1")).containsExactly("a");
        assertThat(evict("pod-1")).isEmpty();

        WorkItem item = queue.get("a");
        assertThat(item.attempts()).isEqualTo(2);
        assertThat(item.attempt()).isEqualTo(again.attempt());
        assertThat(item.status()).isEqualTo(Status.RUNNING);
        assertThat(text(item.outcome())).contains("volume is full");
        assertThat(item.history()).extracting(Attempt::outcome).containsExactly(Outcome.EVICTED);
    }

    @Test
    void anItemThatKeepsGettingItsPodEvictedFails() {
        replica.add(work("a", "t"));
        start("pod-1");
        evict("pod-1");
        interrupt(start("pod-2"));
        evict("pod-2");
        interrupt(start("pod-3"));
        start("pod-4");
        evict("pod-3");

        assertThat(queue.get("a").status()).isEqualTo(Status.FAILED);
        assertThat(queue.get("a").attempts()).isEqualTo(3);
        assertThat(text(queue.get("a").outcome())).contains("volume is full");
    }

    @Test
    void anEvictionAddsOnlyItsReasonToAChargedAttemptAndLeavesEarlierOnesAlone() {
        replica.add(work("a", "t"));
        start("pod-1");
        replica.ask(new Command.NodesDown(Set.of("pod-1")));
        replica.pass(10);

        Answer late = replica.ask(new QueueCommands.Evict("pod-1", "other", replica.now, Long.MAX_VALUE));
        assertThat(((QueueAnswers.Evicted) late).ids()).isEmpty();
        evict("pod-1");
        assertThat(queue.get("a").attempts()).isEqualTo(1);
        assertThat(text(queue.get("a").outcome())).contains("volume is full");
    }

    @Test
    void restoredClaimsCostNothingWhetherOrNotTheirWorkersLive() throws IOException {
        Replica old = new Replica();
        for (String id : List.of("alive", "silent", "gone", "unstarted")) {
            old.add(id, "t");
        }
        List.of("alive", "silent", "gone").forEach(old::start);
        old.claim("unstarted", 1);
        replica.pass(600);

        replica.restore(Replica.plan(Replica.backup(old.state)));
        replica.pass(59);
        replica.ask(new Command.HeartbeatWork("alive", "alive", OptionalInt.of(1), Optional.empty()));
        replica.ask(new Command.CompleteWork("unstarted", "unstarted", json("1")));
        replica.ask(new Command.NodesDown(Set.of("gone")));
        replica.pass(2);

        assertThat(queue.get("alive").status()).isEqualTo(Status.RUNNING);
        assertThat(queue.get("unstarted").status()).isEqualTo(Status.COMPLETED);
        for (String id : List.of("silent", "gone")) {
            assertThat(queue.get(id).status()).isEqualTo(Status.PENDING);
            assertThat(queue.get(id).attempts()).isZero();
            assertThat(queue.get(id).history()).extracting(Attempt::outcome).containsExactly(Outcome.RESTORED);
        }
        replica.pass(60);
        assertThat(queue.get("alive").status())
                .as("it has reported, so silence counts again")
                .isEqualTo(Status.FAILED);
    }

    @Test
    void aJobThatTimedOutKeepsItsPlaceInTheLimitUntilItHasStopped() {
        replica.ask(new Command.LimitType("t", OptionalLong.of(1)));
        replica.add(new NewWork(
                Optional.of("a"), "t", json("{}"), 50, 3, 10_000, new Command.Terms(60_000, 0, 0, List.of())));
        start("n1");
        replica.pass(11);
        assertThat(queue.start("n2", "t")).isEmpty();
        assertThat(queue.obstacles("a")).containsExactly(Obstacle.STOPPING);

        replica.ask(new Command.FailWork("a", "n1", OptionalInt.of(1), json("1"), true, OptionalLong.empty()));
        start("n2");
        assertClaimableAfter(70);
    }

    @Test
    void aFailingWorkerTakesNewItemsFirstAndLeavesLastAttemptsToOthers() {
        queue.add("t", 0, 3, 0);
        queue.fail(start("n1"), json("1"), true);
        WorkItem second = start("n1");
        queue.fail(start("n1"), json("1"), true);
        queue.fail(second, json("1"), true);
        Command.ClaimWork sparing = new Command.ClaimWork("n1", Set.of("t"), 9, Set.of("t"));
        replica.ask(new QueueCommands.Rest("n1", Set.of(), Set.of("t")));

        assertThat(replica.state.longPolls().offers(sparing)).isEqualTo(2);
        assertThat(((Answer.Claimed) replica.ask(sparing)).items())
                .extracting(WorkItem::id)
                .containsExactly("t2", "t1");
        assertThat(queue.obstacles("t0")).containsExactly(Obstacle.RESTING);
        replica.pass(46);
        assertThat(queue.obstacles("t0")).isEmpty();
        assertThat(start("n2").id()).isEqualTo("t0");
    }

    @Test
    void aFailingWorkerTakesTheOldestAndTheNewestItemInTurn() {
        queue.add("t", 0, 1_000, 0);

        var claimed = (Answer.Claimed) replica.ask(new Command.ClaimWork("n1", Set.of("t"), 4, Set.of("t")));

        assertThat(claimed.items()).extracting(WorkItem::id).containsExactly("t0", "t999", "t1", "t998");
    }

    @Test
    void aFullStateDropsTheHistoryAndTakesTheReport() {
        replica.add(work("a", "t"));
        WorkItem item = start("n1");
        replica.ask(new Command.LimitState(replica.state.bytes()));

        queue.fail(item, json("1"), true);

        assertThat(queue.get("a").status()).isEqualTo(Status.PENDING);
        assertThat(queue.get("a").history()).isEmpty();
    }

    @Test
    void aStoredDowngradeKeepsAnswersWithoutTheirHistory() throws IOException {
        replica.add(work("a", "t"));
        queue.fail(start("n1"), json("1"), false);

        for (Command command : List.of(new Command.GetWork("a"), new Command.RetryWork("a"))) {
            byte[] reduced =
                    Answer.readableBy(EntryKinds.CORDONS, replica.ask(command).encode());
            assertThat(Answer.version(reduced)).isLessThanOrEqualTo(Formats.CORDONS);
            assertThat(Answer.decode(reduced)).isNotInstanceOf(Answer.Refusal.class);
        }
    }

    private WorkItem start(String node) {
        return queue.start(node, "t").orElseThrow();
    }

    private void assertClaimableAfter(long seconds) {
        replica.pass(seconds - 1);
        assertThat(queue.start("other", "t")).isEmpty();
        replica.pass(1);
        assertThat(queue.start("other", "t")).isPresent();
    }

    private void postpone(WorkItem item, long millis) {
        replica.ask(new QueueCommands.Postpone(item.id(), "n1", item.attempt(), millis, "no input", Optional.empty()));
    }

    private void interrupt(WorkItem item) {
        replica.ask(
                new Command.InterruptWork(item.id(), item.claimant().orElseThrow(), item.attempt(), Optional.empty()));
    }

    private List<String> evict(String node) {
        return ((QueueAnswers.Evicted)
                        replica.ask(new QueueCommands.Evict(node, "its volume is full", 0, Long.MAX_VALUE)))
                .ids();
    }
}
