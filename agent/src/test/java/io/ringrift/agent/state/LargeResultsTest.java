package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.QueueCommands.Action;
import io.ringrift.agent.state.model.WorkItem;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class LargeResultsTest {
    private static final int BYTES = 900_000;

    private final SweepReplica sweeps = new SweepReplica();

    private List<WorkItem> running(String prefix, int count) {
        sweeps.add(prefix, 0, count, SweepReplica.HOUR);
        return Stream.generate(() -> sweeps.start("w", prefix).orElseThrow())
                .limit(count)
                .toList();
    }

    private boolean report(WorkItem item) {
        return sweeps.complete(item, BYTES) instanceof Answer.Work;
    }

    @Test
    void anAbandonedSweepHoldsNoResultOfAnotherBack() {
        sweeps.replica.writing(EntryKinds.SWEEPS);
        List<WorkItem> other = running("b-", 2);
        List<WorkItem> abandoned = running("a-", 40);
        assertThat(abandoned.stream().filter(this::report).count()).isBetween(20L, 30L);

        assertThat(report(other.getLast())).isTrue();
    }

    @Test
    void unacknowledgedResultsCountAsUsedSpace() {
        sweeps.replica.writing(EntryKinds.SWEEPS);
        running("a-", 10).forEach(this::report);
        assertThat(sweeps.replica.state.use().bytes()).isGreaterThan(10L * BYTES);

        sweeps.bulk(Action.ACKNOWLEDGE, "a-", Optional.empty());
        assertThat(sweeps.replica.state.use().bytes()).isZero();
    }

    @Test
    void theSizeOfAnAnswerIsKnownBeforeItIsMade() {
        report(running("a-", 1).getFirst());
        sweeps.add("small-", 0, 1, 0);
        sweeps.ask(new Command.PutKey("k", SweepReplica.document(BYTES), OptionalLong.empty()));

        assertThat(List.of(
                        new Command.GetWork("a-0"),
                        new Command.GetKey("k"),
                        new Command.ListKeys("", Optional.empty(), 10)))
                .allSatisfy(read ->
                        assertThat(AnswerSize.of(read, sweeps.replica.state)).isGreaterThan(BYTES));
        assertThat(List.of(new Command.GetWork("small-0"), new Command.ClaimWork("w", Set.of(), 1_000)))
                .allSatisfy(small ->
                        assertThat(AnswerSize.of(small, sweeps.replica.state)).isBetween(1L, 2_000L));
    }
}
