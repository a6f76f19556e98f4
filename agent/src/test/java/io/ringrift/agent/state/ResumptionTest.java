package io.ringrift.agent.state;

import static io.ringrift.agent.state.SweepReplica.HOUR;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.timeline.Retention;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** Jobs with one attempt, an hour's timeout and a minute's heartbeat, through a suspension of ten days. */
class ResumptionTest {
    private final SweepReplica queue = new SweepReplica();
    private final Replica replica = queue.replica;

    private WorkItem running(String id, String node) {
        replica.add(id, id);
        return replica.start(node);
    }

    private void suspendFor(long hours) {
        replica.now += hours * HOUR;
        replica.epoch += 2;
        for (byte[] entry : ResumeEntries.of(replica.state, replica.epoch, "n1", replica.now)) {
            assertThat(replica.state.apply(entry).accepted()).isTrue();
        }
    }

    private void heartbeat(WorkItem item) {
        queue.ask(new Command.HeartbeatWork(
                item.id(), item.claimant().orElseThrow(), OptionalInt.of(item.attempt()), Optional.empty()));
    }

    /** Lets time pass under a leader that keeps the retention up to date. */
    private void lead(int hours) {
        for (int hour = 0; hour < hours; hour++) {
            replica.pass(3_600);
            RuleUpdates.next(replica.state, Retention.DEFAULT, Duration.ofHours(1))
                    .ifPresent(queue::ask);
            replica.pass(0);
        }
    }

    @Test
    void aKeptResultIsTakenEvenIfAHeartbeatComesFirst() {
        WorkItem job = running("job", "w");
        suspendFor(240);

        replica.pass(15);
        heartbeat(job);
        replica.pass(5);

        assertThat(queue.complete(job, 1)).isInstanceOf(Answer.Work.class);
        assertThat(queue.get("job").status()).isEqualTo(Status.COMPLETED);
    }

    @Test
    void neitherWhatFellDueMeanwhileNorAnotherLeaderShortensTheGracePeriod() {
        Command.Terms terms = new Command.Terms(10_000, 0, 0, List.of());
        replica.add(new Command.NewWork(Optional.of("job"), "t", Replica.json("{}"), 50, 1, HOUR, terms));
        WorkItem job = replica.start("w");
        queue.ask(new Command.AcquireLock("lock", "owner", 30_000));
        suspendFor(2);

        replica.pass(1);
        replica.pass(10);
        assertThat(queue.get("job").status()).isEqualTo(Status.RUNNING);
        assertThat(replica.state.longPolls().isFree("lock")).isTrue();

        assertThat(ResumeEntries.areNeededAgain(replica.state, replica.now)).isTrue();
        suspendFor(0);
        replica.pass(1);
        replica.pass(10);
        assertThat(queue.get("job").status()).isEqualTo(Status.RUNNING);
        heartbeat(job);
        assertThat(ResumeEntries.areNeededAgain(replica.state, replica.now)).isFalse();
    }

    @Test
    void aShortLeaseLastsUntilTheWorkersOwnAgentIsSwitchedOn() {
        Command.Terms terms = new Command.Terms(5_000, 0, 0, List.of());
        replica.add(new Command.NewWork(Optional.of("job"), "t", Replica.json("{}"), 50, 1, HOUR, terms));
        replica.start("w");
        suspendFor(240);

        replica.pass(1);
        replica.pass(58);

        assertThat(queue.get("job").status()).isEqualTo(Status.RUNNING);
    }

    @Test
    void withoutAResumptionTheSameJobTimesOut() {
        running("job", "w");
        replica.now += 240 * HOUR;
        replica.state.apply(ReplicatedState.begin(++replica.epoch, "n1"));

        assertThat(queue.get("job").status()).isEqualTo(Status.FAILED);
    }

    @Test
    void aJobThatStillRunsBeyondItsTimeoutEndsAfterAMinute() {
        WorkItem job = running("job", "w");
        suspendFor(240);

        replica.pass(30);
        heartbeat(job);
        replica.pass(31);

        assertThat(Replica.text(queue.get("job").outcome())).contains("timed out");
    }

    @Test
    void jobsWhosePodsWentAreGivenBackAtNoCost() {
        running("silent", "a");
        running("lost", "b");
        suspendFor(240);

        queue.ask(new Command.NodesDown(Set.of("b")));
        replica.pass(61);

        assertThat(replica.state.work().items()).hasSize(2).allSatisfy(item -> {
            assertThat(item.status()).isEqualTo(Status.PENDING);
            assertThat(item.attempts()).isZero();
        });
    }

    @Test
    void aHoldKeepsTheTimeThatItHadLeft() {
        queue.add("held", 0, 1, 2 * HOUR);
        queue.complete(queue.start("w", "held").orElseThrow(), 1);
        replica.pass(3_600);
        suspendFor(240);

        replica.pass(3_599);
        assertThat(queue.get("held0").timeline().holdMillis()).isPositive();
        replica.pass(2);
        assertThat(queue.get("held0").timeline().holdMillis()).isZero();
    }

    @Test
    void resultsStayForOneRetentionAfterALongSuspensionAlsoAtARestartedVoter() throws IOException {
        queue.run("done", 1, 1);
        suspendFor(240);
        lead(23);

        ReplicatedState restarted = Replica.restored(replica.snapshot());
        assertThat(restarted.appliedKind()).isEqualTo(EntryKinds.USUAL);
        assertThat(RuleUpdates.next(restarted, Retention.DEFAULT, Duration.ofHours(1)))
                .isEmpty();
        assertThat(queue.has("done0")).isTrue();
        lead(2);
        assertThat(queue.has("done0")).isFalse();
        lead(7 * 24);
        assertThat(replica.state.work().retention.present()).isEqualTo(Retention.DEFAULT);
    }

    @Test
    void shortSuspensionsDeferExpiryByTheirSum() {
        queue.run("done", 1, 1);
        lead(23);
        suspendFor(2);
        suspendFor(2);

        lead(3);
        assertThat(queue.has("done0")).isTrue();
        lead(1);
        assertThat(queue.has("done0")).isFalse();
    }

    @Test
    void aCordonLastsUntilItsOwnerCanRenewIt() {
        replica.cordon("w", "operator", OptionalLong.of(120_000));
        suspendFor(240);

        replica.pass(59);
        assertThat(replica.state.isCordoned("w")).isTrue();
        replica.pass(2);
        assertThat(replica.state.isCordoned("w")).isFalse();
    }

    @Test
    void theEntryOfAFormerLeaderChangesNothing() {
        running("job", "w");
        byte[] before = replica.snapshot();

        replica.state.apply(ReplicatedState.resume(replica.epoch, "n2", replica.now + HOUR));

        assertThat(replica.snapshot()).isEqualTo(before);
    }
}
