package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueAnswers;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkItem.Status;
import io.ringrift.agent.state.timeline.Attempt;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TokenClaimsTest {
    private static final String NODE = "gpu--1";

    private final Replica replica = new Replica();

    @BeforeEach
    void claim() {
        replica.add(
                new Command.NewWork(Optional.of("a"), "train", Replica.json("{}"), 50, 3, 3_600_000).submittedBy("ci"));
        replica.ask(new Command.ClaimWork(NODE, Set.of(), 1, Set.of(), 600_000));
    }

    @Test
    void theTokensLeaseAppliesToItsOwnClaimOnly() {
        replica.ask(new Command.StartWork("a", NODE));
        replica.pass(599);
        assertThat(replica.work("a").status()).isEqualTo(Status.RUNNING);

        replica.pass(2);
        assertThat(replica.work("a").history())
                .extracting(Attempt::outcome)
                .containsExactly(Attempt.Outcome.NO_HEARTBEAT);

        replica.start("member-0");
        replica.pass(3_000);
        assertThat(replica.work("a").status()).isEqualTo(Status.RUNNING);
    }

    @Test
    void aClaimWhoseAnswerWasLostReturnsAfterAMinuteAndCostsNoAttempt() {
        replica.pass(61);

        assertThat(replica.work("a"))
                .extracting(WorkItem::status, WorkItem::attempts)
                .containsExactly(Status.PENDING, 0);
        assertThat(replica.ask(new Command.StartWork("a", NODE))).isInstanceOf(Answer.Work.class);
    }

    @Test
    void workersAreListedWhileTheyHoldWorkOrWereHeardInTheLastHour() {
        replica.ask(new QueueCommands.Heard("gpu--idle"));
        assertThat(outside()).containsExactly(NODE, "gpu--idle");

        replica.pass(3_600);
        assertThat(outside()).isEmpty();
    }

    @Test
    void onlyTheCordonOfAWorkerThatIsSilentForAnHourEnds() {
        Stream.of("gpu--gone", "gpu--alive", "member-0")
                .forEach(node -> replica.cordon(node, "user", OptionalLong.empty()));
        AbandonedCordons cordons = new AbandonedCordons();
        assertThat(cordons.next(replica.state, node -> node.startsWith("gpu--"), replica.now))
                .isEmpty();

        replica.pass(3_600);
        replica.ask(new QueueCommands.Heard("gpu--alive"));

        assertThat(cordons.next(replica.state, node -> false, replica.now))
                .containsExactly(new Command.UncordonNode("gpu--gone", Optional.empty()));
    }

    private List<String> outside() {
        return ((QueueAnswers.Outside) replica.ask(new QueueCommands.ListOutside()))
                .workers().stream().map(worker -> worker.node().node()).toList();
    }

    @Test
    void aSnapshotKeepsSubmitterAndLease() throws IOException {
        WorkItem item =
                Replica.restored(replica.snapshot()).work().findUnfinished("a").orElseThrow();

        assertThat(item.timeline().submitter()).isEqualTo("ci");
        assertThat(item.heartbeatMillis()).isEqualTo(600_000);
    }

    @Test
    void theItemsOfARevokedTokenReturnAfterAGraceAndCostNoAttempt() {
        replica.add("b", 50);
        replica.start("member-0");
        RevokedClaims revoked = new RevokedClaims();
        long grace = RevokedClaims.GRACE_MILLIS;

        assertThat(revoked.next(replica.state, node -> false, 0)).isEmpty();
        assertThat(revoked.next(replica.state, NODE::equals, grace)).isEmpty();
        assertThat(revoked.next(replica.state, node -> false, 2 * grace)).isEmpty();
        List<Command> due = revoked.next(replica.state, node -> false, 3 * grace);
        due.forEach(replica::ask);

        assertThat(replica.work("a"))
                .extracting(WorkItem::status, WorkItem::attempts)
                .containsExactly(Status.PENDING, 0);
        assertThat(replica.work("b").status()).isEqualTo(Status.RUNNING);
    }
}
