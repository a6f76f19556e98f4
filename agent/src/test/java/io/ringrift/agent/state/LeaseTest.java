package io.ringrift.agent.state;

import static io.ringrift.agent.state.Replica.code;
import static io.ringrift.agent.state.Replica.json;
import static io.ringrift.agent.state.Replica.text;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Answer.Code;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.StateRequest;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Work whose claimant has to show that it lives, and work that waits for a time or for other work. */
class LeaseTest {
    private final Replica replica = new Replica();

    private WorkItem add(String id, long heartbeat, long notBefore, long retry, String... dependsOn) {
        return replica.add(new Command.NewWork(
                Optional.of(id),
                "t",
                json("{}"),
                50,
                3,
                3_600_000,
                new Command.Terms(heartbeat * 1_000, notBefore, retry * 1_000, List.of(dependsOn))));
    }

    private int claim() {
        return ((Answer.Claimed) replica.ask(new Command.ClaimWork("n1", Set.of(), 1)))
                .items()
                .getFirst()
                .attempt();
    }

    private Answer beat(String id, int attempt, String progress) {
        return replica.ask(new Command.HeartbeatWork(id, "n1", OptionalInt.of(attempt), Optional.of(json(progress))));
    }

    private Answer complete(String id, int attempt) {
        replica.ask(new Command.StartWork(id, "n1", OptionalInt.of(attempt)));
        return replica.ask(new Command.CompleteWork(id, "n1", OptionalInt.of(attempt), json("1")));
    }

    private Answer fail(String id, boolean retry, OptionalLong pause) {
        return replica.ask(new Command.FailWork(id, "n1", OptionalInt.empty(), json("\"e\""), retry, pause));
    }

    private Status status(String id) {
        return replica.work(id).status();
    }

    /** Whatever a test did, a node that starts from a snapshot of it has the same state. */
    @AfterEach
    void aSnapshotHoldsAllOfIt() throws IOException {
        byte[] snapshot = replica.snapshot();
        ReplicatedState restored = Replica.restored(snapshot);
        assertThat(Replica.snapshot(restored)).isEqualTo(snapshot);
        byte[] entry = ReplicatedState.batch(
                replica.epoch,
                replica.now + 7_200_000,
                List.of(StateRequest.of(new Command.Tick()).encode()));
        restored.apply(entry);
        replica.state.apply(entry);
        assertThat(Replica.snapshot(restored)).isEqualTo(replica.snapshot());
    }

    @Test
    void aClaimLastsFromOneHeartbeatToTheNext() {
        add("a", 10, 0, 0);
        int attempt = claim();
        replica.pass(9);
        assertThat(beat("a", attempt, "{\"step\": 1}")).isEqualTo(new Answer.Beat("a", attempt, false, 10_000));
        replica.pass(9);
        assertThat(status("a")).isEqualTo(Status.CLAIMED);
        assertThat(text(replica.work("a").lease().progress())).isEqualTo("{\"step\": 1}");
        assertThat(replica.state.nextDeadlineMillis()).hasValue(replica.now + 1_000);

        replica.pass(1);

        assertThat(status("a")).isEqualTo(Status.PENDING);
        assertThat(text(replica.work("a").outcome())).isEqualTo("\"no heartbeat for 10.0 s\"");
        assertThat(code(beat("a", attempt, "2"))).isEqualTo(Code.STALE_ATTEMPT);
    }

    /** A disk was full, say: no heartbeat could be written either. */
    @Test
    void afterALogThatTookNothingThereIsTimeForTheNextHeartbeat() {
        add("a", 10, 0, 0);
        int attempt = claim();
        replica.now += 60_000;
        assertThat(beat("a", attempt, "1")).isInstanceOf(Answer.Beat.class);
        replica.pass(10);
        assertThat(status("a")).isEqualTo(Status.PENDING);
    }

    @Test
    void aHeartbeatDoesNotProlongTheTimeOut() {
        replica.add(new Command.NewWork(
                Optional.of("a"), "t", json("{}"), 50, 3, 15_000, new Command.Terms(10_000, 0, 0, List.of())));
        int attempt = claim();
        replica.pass(9);
        assertThat(((Answer.Beat) beat("a", attempt, "1")).expiresInMillis()).isEqualTo(6_000);
        replica.pass(6);
        assertThat(text(replica.work("a").outcome())).isEqualTo("\"timed out after 15.0 s\"");
    }

    /** Two workers of one node are one claimant; their attempts are not. */
    @Test
    void whatALateWorkerReportsDoesNotCountForTheNextOne() {
        replica.add("a", 50);
        int first = claim();
        replica.pass(3_600);
        int second = claim();
        assertThat(second).isGreaterThan(first);

        assertThat(code(complete("a", first))).isEqualTo(Code.STALE_ATTEMPT);
        assertThat(((Answer.Refusal) complete("a", first)).details()).containsEntry("attempt", "" + second);
        assertThat(complete("a", second)).isInstanceOf(Answer.Work.class);
        assertThat(code(complete("a", second))).as("done already").isEqualTo(Code.WRONG_STATE);
    }

    @Test
    void whatNobodyTookGoesBackAtOnceAndItsNumberIsNotGivenAgain() {
        replica.add("a", 50);
        for (int i = 1; i <= 5; i++) {
            int attempt = claim();
            assertThat(attempt).isEqualTo(i);
            assertThat(replica.work("a").attempts()).isEqualTo(1);
            replica.ask(new Command.ReturnWork("a", "n1", attempt));
            assertThat(status("a")).isEqualTo(Status.PENDING);
        }
        int attempt = claim();
        replica.ask(new Command.StartWork("a", "n1"));
        assertThat(code(replica.ask(new Command.ReturnWork("a", "n1", attempt))))
                .isEqualTo(Code.WRONG_STATE);
    }

    @Test
    void workBeginsAtItsTime() {
        add("a", 0, replica.now + 60_000, 0);
        add("past", 0, 5, 0);
        assertThat(replica.claim("n1", 5)).containsExactly("past");
        assertThat(replica.state.nextDeadlineMillis()).hasValue(replica.now + 60_000);
        assertThat(replica.state.work().pending(Set.of())).isZero();
        replica.pass(60);
        assertThat(replica.claim("n1", 5)).containsExactly("a");
    }

    @Test
    void thePauseBeforeTheNextAttemptDoublesUpToAnHour() {
        replica.add(new Command.NewWork(
                Optional.of("a"), "t", json("{}"), 50, 100, 3_600_000, new Command.Terms(0, 0, 1_000_000, List.of())));
        for (long pause : new long[] {1_000, 2_000, 3_600, 3_600}) {
            claim();
            fail("a", true, OptionalLong.empty());
            replica.pass(pause - 1);
            assertThat(replica.claim("n1", 1)).isEmpty();
            replica.pass(1);
        }
        claim();
        fail("a", true, OptionalLong.of(5_000));
        replica.pass(5);
        claim();
        assertThat(fail("a", false, OptionalLong.empty())).isInstanceOf(Answer.Work.class);
        assertThat(status("a")).isEqualTo(Status.FAILED);
    }

    @Test
    void workWaitsForWhatItDependsOnAndFailsWithIt() {
        replica.add("a", 50);
        add("b", 0, 0, 0);
        add("c", 0, 0, 0, "a", "b", "a");
        add("d", 0, 0, 0, "c");
        assertThat(replica.claim("n1", 5)).containsExactly("a", "b");
        complete("a", 1);
        assertThat(replica.claim("n1", 5)).isEmpty();
        complete("b", 1);
        assertThat(replica.claim("n1", 5)).containsExactly("c");

        fail("c", false, OptionalLong.empty());

        assertThat(status("d")).isEqualTo(Status.FAILED);
        assertThat(text(replica.work("d").outcome())).isEqualTo("\"depends on work c, which is failed\"");
        assertThat(add("e", 0, 0, 0, "a", "d").status()).isEqualTo(Status.FAILED);
        assertThat(add("f", 0, 0, 0, "a").status()).isEqualTo(Status.PENDING);
        assertThat(replica.claim("n1", 5)).containsExactly("f");
        add("g", 0, 0, 0);
        add("h", 0, 0, 0, "g");
        replica.ask(new Command.DeleteWork("g"));
        assertThat(status("h")).isEqualTo(Status.FAILED);
    }

    @Test
    void workDependsOnWhatIsThereOrComesBeforeIt() {
        var first = new Command.NewWork(Optional.of("a"), "t", json("{}"), 50, 3, 1_000);
        var second = new Command.NewWork(
                Optional.of("b"), "t", json("{}"), 50, 3, 1_000, new Command.Terms(0, 0, 0, List.of("a")));
        assertThat(code(replica.ask(new Command.AddWork(List.of(second, first)))))
                .isEqualTo(Code.NOT_FOUND);
        assertThat(replica.state.sizes()).containsEntry("work", 0L);
        replica.ask(new Command.AddWork(List.of(first, second)));
        assertThat(replica.claim("n1", 5)).containsExactly("a");
    }

    @Test
    void whatIsCancelledEndsSoWhateverItsWorkerReports() {
        for (String id : List.of("completed", "failed", "silent", "gone", "pending")) {
            add(id, 10, 0, 0);
        }
        add("dependent", 0, 0, 0, "pending");
        replica.claim("n1", 3);
        replica.claim("n2", 1);
        for (String id : List.of("completed", "failed", "silent", "gone", "pending", "pending")) {
            assertThat(replica.ask(new Command.CancelWork(id))).isInstanceOf(Answer.Work.class);
        }
        assertThat(status("pending")).isEqualTo(Status.CANCELLED);
        assertThat(status("dependent")).isEqualTo(Status.FAILED);
        assertThat(status("completed")).isEqualTo(Status.CLAIMED);
        assertThat(((Answer.Beat) beat("completed", 1, "1")).cancelled()).isTrue();

        complete("completed", 1);
        fail("failed", true, OptionalLong.empty());
        replica.ask(new Command.NodesDown(Set.of("n2")));
        replica.pass(11);

        for (String id : List.of("completed", "failed", "silent", "gone")) {
            assertThat(status(id)).as(id).isEqualTo(Status.CANCELLED);
        }
        assertThat(replica.work("completed").outcome()).as("kept all the same").isEqualTo(json("1"));
        assertThat(code(replica.ask(new Command.CancelWork("dependent")))).isEqualTo(Code.WRONG_STATE);
        assertThat(((Answer.WorkCounts) replica.ask(new Command.CountWork())).counts())
                .containsExactly(0L, 0L, 0L, 0L, 1L, 5L);
        assertThat(replica.state.sizes().get("work")).isEqualTo(6);
    }

    /** Whoever sends heartbeats could not while there was no leader. */
    @Test
    void aNewLeaderGivesEverybodyTheTimeForAHeartbeat() {
        add("a", 10, 0, 0);
        replica.add("plain", 50);
        replica.claim("n1", 2);
        replica.epoch = 2;
        replica.state.apply(ReplicatedState.begin(2, "n2"));
        replica.now += 12_000;
        replica.ask(new Command.Tick());
        assertThat(status("a")).isEqualTo(Status.CLAIMED);
        replica.pass(10);
        assertThat(status("a")).isEqualTo(Status.PENDING);
    }

    @Test
    void processesOfOneOwnerAreToldApart() {
        Answer.Held held = (Answer.Held) acquire(Optional.of("p1"));
        assertThat(code(acquire(Optional.of("p2")))).isEqualTo(Code.LOCKED);
        assertThat(((Answer.Refusal) acquire(Optional.of("p2"))).details()).containsEntry("holder", "p1");
        assertThat(code(acquire(Optional.empty()))).isEqualTo(Code.LOCKED);
        assertThat(((Answer.Held) acquire(Optional.of("p1"))).lock().token())
                .isEqualTo(held.lock().token());
        assertThat(((Answer.Held) replica.ask(
                                new Command.RenewLock("l", "o", held.lock().token())))
                        .lock()
                        .holder())
                .contains("p1");
        replica.ask(new Command.ReleaseLock("l", "o", held.lock().token()));
        assertThat(acquire(Optional.of("p2"))).isInstanceOf(Answer.Held.class);
    }

    private Answer acquire(Optional<String> holder) {
        return replica.ask(new Command.AcquireLock("l", "o", holder, 60_000));
    }

    /** Otherwise whoever waits would hear that a lock is held, or that there is no work, after that was over. */
    @Test
    void whatHasRunOutSinceTheLastEntryIsWorthAskingFor() {
        acquire(Optional.empty());
        add("a", 10, 0, 0);
        claim();
        StateRequest lock = StateRequest.of(new Command.AcquireLock("l", "other", 1_000));
        StateRequest work = StateRequest.of(new Command.ClaimWork("n2", Set.of(), 1));
        assertThat(replica.state.longPolls().inVain(lock, replica.now + 59_999)).isPresent();
        assertThat(replica.state.longPolls().inVain(lock, replica.now + 60_000)).isEmpty();
        assertThat(replica.state.longPolls().inVain(work, replica.now + 9_999)).contains(new Answer.Claimed(List.of()));
        assertThat(replica.state.longPolls().inVain(work, replica.now + 10_000)).isEmpty();
    }

    @Test
    void workIsFoundByItsType() {
        replica.add("a", 50);
        add("b", 0, 0, 0);
        var byType = new Command.ListWork(Optional.empty(), Optional.empty(), Optional.of("t"), Optional.empty(), 9);
        assertThat(((Answer.WorkPage) replica.ask(byType)).items())
                .extracting(WorkItem::id)
                .containsExactly("b");
    }

    @Test
    void whatHasNothingOfThisIsWrittenAsTheFirstVersionDoes() throws IOException {
        replica.writing(EntryKinds.FIRST);
        replica.add("a", 50);
        assertThat(replica.snapshot()[0]).isEqualTo((byte) 1);
        add("b", 10, 0, 0);
        assertThat(replica.snapshot()[0]).isEqualTo((byte) 2);
        byte[] backup = Replica.backup(replica.state);
        assertThat(Replica.plan(backup).next(1, 0)).isInstanceOf(Command.RestoreAny.class);

        assertThat(code(replica.ask(new Command.Restore(1, 0, true, backup))))
                .as("as voters of the first version do")
                .isEqualTo(Code.INVALID_REQUEST);
        replica.ask(new Command.DeleteWork("b"));
        assertThat(replica.snapshot()[0]).isEqualTo((byte) 1);
        assertThat(replica.ask(new Command.RestoreAny(1, 0, true, backup))).isEqualTo(new Answer.Done());
        assertThat(replica.work("b").lease().heartbeatMillis()).isEqualTo(10_000);
    }
}
