package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.Formats;
import io.ringrift.agent.state.model.WorkHistory;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Work whose worker or node is stopped. All of it has one attempt only. */
class InterruptionTest {
    private static final Set<String> N2 = Set.of("n2");
    private static final Housekeeping.Members LEFT =
            new Housekeeping.Members(Set.of(), Set.of(), N2, Set.of(), Map.of());
    private static final Housekeeping.Members RESTARTING =
            new Housekeeping.Members(Set.of(), N2, Set.of(), N2, Map.of());
    private static final Housekeeping.Members HOST_GONE =
            new Housekeeping.Members(Set.of(), N2, Set.of(), Set.of(), Map.of());

    private final Replica replica = new Replica();

    @BeforeEach
    void start() {
        replica.add("a", "t");
        replica.start("n2");
    }

    private void propose(Housekeeping.Members members) {
        Housekeeping.next(replica.state, members, replica.now).forEach(replica::ask);
    }

    private void keepHouse(Housekeeping.Members members) {
        propose(members);
        assertThat(Housekeeping.next(replica.state, members, replica.now))
                .as("it is said once")
                .isEmpty();
    }

    private Answer interrupt(int attempt) {
        return replica.ask(new Command.InterruptWork("a", "n2", attempt, Optional.of(Replica.json("7"))));
    }

    private Answer complete(int attempt) {
        return replica.ask(new Command.CompleteWork("a", "n2", OptionalInt.of(attempt), Replica.json("1")));
    }

    @Test
    void workThatIsGivenBackKeepsItsAttemptsAndProgress() {
        interrupt(1);
        assertThat(Replica.code(complete(1))).isEqualTo(Answer.Code.STALE_ATTEMPT);

        WorkItem again = replica.start("n2");
        assertThat(List.of(
                        again.attempts(),
                        again.attempt(),
                        again.lease().history().interruptions()))
                .containsExactly(1, 2, 1);
        assertThat(Replica.text(again.lease().progress())).isEqualTo("7");
    }

    @Test
    void interruptionsHaveABoundOfTheirOwn() {
        for (int attempt = 1; attempt <= WorkHistory.MAX_INTERRUPTIONS; attempt++) {
            interrupt(attempt);
            replica.start("n2");
        }
        WorkItem last = ((Answer.Work) interrupt(WorkHistory.MAX_INTERRUPTIONS + 1)).item();
        assertThat(last.status()).isEqualTo(Status.FAILED);
        assertThat(Replica.text(last.outcome())).contains("interrupted more than 1000 times");
    }

    @Test
    void cancelledWorkEndsWhenItIsGivenBack() {
        replica.ask(new Command.CancelWork("a"));
        assertThat(((Answer.Work) interrupt(1)).item().status()).isEqualTo(Status.CANCELLED);
    }

    @Test
    void aNodeThatLeavesGivesBackItsWorkAndLosesItsCordon() {
        replica.cordon("n2", "user", OptionalLong.empty());
        keepHouse(LEFT);

        assertThat(replica.state.isCordoned("n2")).isFalse();
        assertThat(replica.start("n3").lease().history().interruptions()).isEqualTo(1);
        assertThat(Replica.code(complete(1))).isEqualTo(Answer.Code.STALE_ATTEMPT);
    }

    @Test
    void aWorkerThatOutlivesItsLeavingAgentKeepsWorkThatNobodyElseHasClaimed() {
        keepHouse(LEFT);
        assertThat(Replica.code(replica.ask(new Command.StartWork("a", "n2")))).isEqualTo(Answer.Code.WRONG_STATE);
        assertThat(replica.work("a").status()).as("a refusal changes nothing").isEqualTo(Status.PENDING);

        WorkItem done = ((Answer.Work) complete(1)).item();
        assertThat(done.status()).isEqualTo(Status.COMPLETED);
        assertThat(List.of(
                        done.attempts(), done.attempt(), done.lease().history().interruptions()))
                .containsExactly(1, 1, 0);
    }

    @Test
    void aNodeThatWasCordonedAsIdleDoesNotGetItsWorkBack() {
        keepHouse(LEFT);
        replica.ask(new Command.CordonNode("n2", "user", Optional.empty(), OptionalLong.empty(), true));
        assertThat(Replica.code(complete(1))).isEqualTo(Answer.Code.STALE_ATTEMPT);
    }

    @Test
    void workSurvivesARestartOfTheAgentAsLongAsItsLeaseRuns() {
        keepHouse(RESTARTING);
        replica.pass(59);
        assertThat(replica.work("a").status()).isEqualTo(Status.RUNNING);
        replica.pass(1);
        assertThat(Replica.text(replica.work("a").outcome())).contains("no heartbeat");
    }

    @Test
    void workWithoutAHeartbeatReturnsAtOnceAndTheRestWhenTheHostIsGone() {
        replica.add("plain", 50);
        replica.claim("n2", 1);
        // The node is down until that work has returned, and a second command then takes it off the list.
        propose(RESTARTING);
        keepHouse(RESTARTING);
        assertThat(replica.work("plain").status()).isEqualTo(Status.PENDING);
        assertThat(replica.work("a").status()).isEqualTo(Status.RUNNING);

        keepHouse(HOST_GONE);
        assertThat(Replica.text(replica.work("a").outcome())).contains("the node n2 is gone");
    }

    @Test
    void aPodThatReplacesAnotherKeepsOnlyWhatItWasGivenItself() {
        replica.add("b", "t");
        replica.cordon("n2", "former", OptionalLong.empty());
        Housekeeping.Members replaced =
                new Housekeeping.Members(N2, Set.of(), Set.of(), Set.of(), Map.of("n2", replica.now));
        replica.pass(5);
        keepHouse(replaced);
        assertThat(replica.work("a").status()).isEqualTo(Status.FAILED);

        replica.start("n2");
        replica.cordon("n2", "present", OptionalLong.empty());
        keepHouse(replaced);
        assertThat(replica.work("b").status()).isEqualTo(Status.RUNNING);
        assertThat(replica.state.isCordoned("n2")).isTrue();
    }

    @Test
    void aStoredDowngradeKeepsWhatItsFormatCanHold() throws IOException {
        byte[] answer = interrupt(1).encode();
        for (int kind : List.of(EntryKinds.FIRST, EntryKinds.LEASES, EntryKinds.CORDONS)) {
            byte[] told = Answer.readableBy(kind, answer);
            assertThat(Answer.version(told)).isEqualTo(Formats.readBy(kind));
            assertThat(((Answer.Work) Answer.decode(told)).item().status()).isEqualTo(Status.PENDING);
        }
    }
}
