package io.ringrift.agent.ratis;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.raft.authority.LeaderGate;
import io.ringrift.agent.ratis.storage.LogLimits;
import io.ringrift.agent.state.Applied;
import io.ringrift.agent.state.compat.WritableKinds;
import io.ringrift.agent.state.forward.Outcome;
import io.ringrift.agent.state.forward.StateLogException.Kind;
import io.ringrift.agent.state.model.EntryKinds;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Commands share entries, and what becomes of an entry becomes of each of them. */
@Tag("slow")
class GroupCommitTest {
    private final Queue<CompletableFuture<Applied>> proposed = new ArrayDeque<>();
    private final Queue<Runnable> delayed = new ArrayDeque<>();
    private int newestEntry = EntryKinds.READ_BY_ALL;
    private byte[] latest = new byte[0];
    private final LeaderGate gate = new LeaderGate();
    private final GroupCommit commands = new GroupCommit(
            gate,
            () -> 1,
            () -> new WritableKinds(EntryKinds.USUAL, List.of(OptionalInt.of(newestEntry)), Integer.MAX_VALUE),
            entry -> {
                latest = entry;
                CompletableFuture<Applied> applied = new CompletableFuture<>();
                proposed.add(applied);
                return applied;
            },
            (wait, what) -> delayed.add(what));

    private void lead() {
        gate.ordered(Optional.of(1L));
        gate.grant(1);
    }

    private void apply(int commandCount) {
        List<byte[]> results = new ArrayList<>();
        for (int i = 0; i < commandCount; i++) {
            results.add(new byte[] {(byte) i});
        }
        proposed.remove().complete(new Applied(true, 1, Optional.of("n1"), results));
    }

    private CompletionStage<List<Outcome>> submit(int... commands) {
        return this.commands.submit(Arrays.stream(commands)
                .mapToObj(command -> new byte[] {(byte) command})
                .toList());
    }

    private static List<Outcome> outcomes(CompletionStage<List<Outcome>> result) {
        assertThat(result.toCompletableFuture()).isDone();
        return result.toCompletableFuture().join();
    }

    /** The result of its only command. */
    private static byte[] result(CompletionStage<List<Outcome>> result) {
        return ((Outcome.Answered) outcomes(result).getFirst()).answer();
    }

    private static Kind kind(Outcome outcome) {
        return ((Outcome.Failed) outcome).kind();
    }

    private static Kind kind(CompletionStage<List<Outcome>> result) {
        return kind(outcomes(result).getFirst());
    }

    @Test
    void whatArrivesWhileAnEntryIsUnderWaySharesTheNext() {
        lead();
        var first = submit(1);
        var second = submit(2);
        var third = submit(3);
        assertThat(proposed).hasSize(1);

        apply(1);
        assertThat(result(first)).containsExactly(0);
        assertThat(proposed).as("waits for whoever has just been answered").isEmpty();
        delayed.remove().run();
        apply(2);
        assertThat(result(second)).containsExactly(0);
        assertThat(result(third)).containsExactly(1);
        assertThat(commands.entries()).isEqualTo(2);
        assertThat(commands.commands()).isEqualTo(3);
    }

    @Test
    void whatWaitsIsSurelyNotAppliedWhenLeadershipEnds() {
        assertThat(kind(submit(1))).isEqualTo(Kind.NOT_LEADER);
        lead();
        var underWay = submit(1);
        var waits = submit(2);
        gate.revoke();
        commands.refuseWaiting();
        assertThat(kind(waits)).isEqualTo(Kind.NOT_LEADER);
        proposed.remove().complete(new Applied(false, 2, Optional.of("n2"), List.of()));
        assertThat(kind(underWay)).isEqualTo(Kind.NOT_LEADER);
    }

    @Test
    void nothingIsProposedOnceTheOrderToStopIsGiven() {
        lead();
        submit(1);
        var waits = submit(2);
        gate.ordered(Optional.empty());
        assertThat(kind(submit(3))).isEqualTo(Kind.NOT_LEADER);

        apply(1);
        delayed.remove().run();
        assertThat(kind(waits)).isEqualTo(Kind.NOT_LEADER);
        assertThat(proposed).isEmpty();
    }

    @Test
    void aPauseWaitsForWhatIsUnderWayAndKeepsWhatComes() {
        lead();
        submit(1);
        var paused = commands.pause().toCompletableFuture();
        var later = submit(2);
        assertThat(paused).isNotDone();
        apply(1);
        assertThat(paused).isDone();
        assertThat(proposed).isEmpty();

        commands.resume();
        delayed.remove().run();
        apply(1);
        assertThat(result(later)).containsExactly(0);
        assertThat(commands.pause().toCompletableFuture())
                .as("nothing is under way")
                .isDone();
    }

    @Test
    void whatSomeVoterWouldNotReadIsRefusedUntilAllDo() {
        lead();
        int next = EntryKinds.READ_BY_ALL + 1;
        byte[] later = {(byte) (0x80 | next)};

        assertThat(kind(commands.submit(List.of(later)))).isEqualTo(Kind.UPGRADE_PENDING);
        assertThat(proposed).isEmpty();

        newestEntry = next;
        commands.submit(List.of(later));
        assertThat(proposed).hasSize(1);
    }

    @Test
    void aRefusedRequestNeitherStopsTheOthersNorRaisesTheKindOfTheirEntry() {
        lead();
        byte[] later = {(byte) (0x80 | EntryKinds.READ_BY_ALL + 1)};

        var both = commands.submit(List.of(later, new byte[] {1}));
        apply(1);

        assertThat(kind(both)).isEqualTo(Kind.UPGRADE_PENDING);
        assertThat(outcomes(both).getLast()).isInstanceOf(Outcome.Answered.class);
        assertThat(EntryKinds.kind(latest)).isEqualTo(EntryKinds.USUAL).isLessThanOrEqualTo(EntryKinds.READ_BY_ALL);
    }

    @Test
    void moreThanMayWaitIsRefusedAtOnce() {
        lead();
        commands.submit(List.of(new byte[1 << 20]));
        Optional<Kind> refused = Optional.empty();
        for (int i = 0; i < 40 && refused.isEmpty(); i++) {
            var result = commands.submit(List.of(new byte[1 << 20])).toCompletableFuture();
            refused = result.isDone() ? Optional.of(kind(result)) : Optional.empty();
        }
        assertThat(refused).contains(Kind.OVERLOADED);
    }

    @Test
    void whatComesTogetherSharesAnEntryAndIsToldTogether() {
        lead();
        var together = submit(1, 2, 3);
        assertThat(proposed).hasSize(1);
        assertThat(together.toCompletableFuture()).isNotDone();
        apply(3);
        assertThat(outcomes(together))
                .extracting(outcome -> ((Outcome.Answered) outcome).answer()[0])
                .containsExactly((byte) 0, (byte) 1, (byte) 2);
        assertThat(commands.entries()).isEqualTo(1);
    }

    @Test
    void whatDoesNotFitOneEntryGoesOnInTheNextAndOneThatFitsNowhereFailsAlone() {
        lead();
        byte[] half = new byte[LogLimits.MAX_COMMAND / 2 + 1];
        var together = commands.submit(List.of(half, half, new byte[LogLimits.MAX_COMMAND + 1], half));
        apply(1);
        apply(1);
        assertThat(together.toCompletableFuture()).isNotDone();
        delayed.forEach(Runnable::run);
        apply(1);
        assertThat(outcomes(together)).hasSize(4);
        assertThat(kind(outcomes(together).get(2))).isEqualTo(Kind.TOO_LARGE);
        assertThat(outcomes(together))
                .filteredOn(Outcome.Answered.class::isInstance)
                .hasSize(3);
    }

    @Test
    void whoeverIsAnsweredJoinsThoseWhoWait() {
        lead();
        submit(1, 2);
        var waited = submit(3);
        apply(2);
        assertThat(proposed).isEmpty();
        submit(4);
        var last = submit(5);
        apply(3);
        assertThat(result(waited)).containsExactly(0);
        assertThat(result(last)).containsExactly(2);
        delayed.remove().run();
        assertThat(proposed).as("the time is over, and they had come before").isEmpty();
    }
}
