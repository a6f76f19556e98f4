package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.StateRequest;
import io.ringrift.agent.state.model.WorkItem.Status;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Retries of failed work, and results that are kept for dependants. */
class RetryTest {
    private final Replica replica = new Replica();

    private void fail() {
        replica.ask(new Command.FailWork(replica.start("n1").id(), "n1", Replica.json("\"broken\"")));
    }

    private String complete(String result) {
        String id = replica.start("n1").id();
        replica.ask(new Command.CompleteWork(id, "n1", Replica.json(result)));
        return id;
    }

    private List<String> retry(String id) {
        return ((Answer.Retried) replica.ask(new Command.RetryWork(id))).ids();
    }

    private boolean exists(String id) {
        return replica.ask(new Command.GetWork(id)) instanceof Answer.Work;
    }

    @Test
    void failedWorkRunsAgainWithItsDependantsInTheirOrder() {
        replica.add("a", "t");
        replica.add("other", "t");
        replica.add("b", "t", "a", "other");
        replica.add("c", "t", "a");
        replica.add("d", "t", "b", "c");
        fail();
        assertThat(complete("1")).isEqualTo("other");
        Answer refused = replica.ask(new Command.RetryWork("d"));
        assertThat(((Answer.Refusal) refused).details()).containsEntry("depends_on", "b");

        assertThat(retry("a")).containsExactly("a", "b", "c", "d");

        assertThat(Replica.code(replica.ask(new Command.RetryWork("a")))).isEqualTo(Answer.Code.WRONG_STATE);
        assertThat(Replica.text(replica.work("a").outcome())).isEqualTo("null");
        assertThat(Stream.generate(() -> complete("1")).limit(4).toList()).containsExactly("a", "b", "c", "d");
        assertThat(replica.work("a").attempts()).isEqualTo(1);
        assertThat(replica.work("a").attempt()).as("no number is given twice").isEqualTo(2);
    }

    @Test
    void aDependantWaitsForTheRetryOfAllItsFailedInputsAndACancelledOneStaysCancelled() {
        replica.add("a", "t");
        replica.add("b", "t");
        replica.add("both", "t", "a", "b");
        replica.add("unwanted", "t", "a");
        replica.ask(new Command.CancelWork("unwanted"));
        fail();
        fail();

        assertThat(retry("a")).containsExactly("a");
        assertThat(retry("b")).containsExactly("b", "both");
        assertThat(retry("unwanted")).containsExactly("unwanted");
        assertThat(replica.work("unwanted").lease().cancelled()).isFalse();
    }

    @Test
    void aResultStaysUntilItsLastDependantHasEnded() throws IOException {
        replica.add("input", "t");
        replica.add("reader", "t", "input");
        complete("1");
        replica.pass(3 * 86_400);
        assertThat(exists("input")).isTrue();
        assertThat(Replica.restored(replica.snapshot()).use()).isEqualTo(replica.state.use());

        complete("2");
        assertThat(exists("input")).isFalse();
        assertThat(replica.state.use().bytes()).isZero();
    }

    @Test
    void otherResultsMakeRoomFirstAndKeptOnesCannotGrowWithoutBound() {
        replica.writing(EntryKinds.FIRST);
        String large = "1".repeat(1 << 20);
        replica.add("first", "t");
        complete(large);
        replica.ask(new Command.PauseType("reads", true));
        replica.add("reader", "reads", "first");
        for (int i = 0; i < 40; i++) {
            replica.add("unread-" + i, "t");
            complete(large);
        }
        assertThat(exists("first")).isTrue();
        assertThat(exists("unread-0")).isFalse();

        for (int i = 0; i < 40; i++) {
            replica.add("input-" + i, "t");
            replica.add("reader-" + i, "reads", "input-" + i);
        }
        for (int i = 0; i < 40; i++) {
            complete(large);
        }
        assertThat(replica.state.bytes()).isLessThanOrEqualTo(Budget.MAX_BYTES / 8 * 10);
        assertThat(replica.work("input-39").status()).isEqualTo(Status.COMPLETED);
    }

    @Test
    void aKeyStandsForTheSameDependantsWhetherTheyKeepTheirInputsOrNot() {
        assertThat(dependant(true).content()).isEqualTo(dependant(false).content());
    }

    private static StateRequest dependant(boolean keepsInputs) {
        Command.Terms terms = new Command.Terms(0, 0, 0, List.of("a"), keepsInputs);
        return StateRequest.of(new Command.AddWork(
                List.of(new Command.NewWork(Optional.empty(), "t", Replica.NOTHING, 50, 1, 1_000, terms))));
    }
}
