package io.ringrift.agent.gateway.waits;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClaimQueueTest {
    private final ReplicatedState state = new ReplicatedState();
    private final ClaimQueue<String> queue = new ClaimQueue<>();
    private Duration now = Duration.ZERO;

    private void apply(Command command) {
        state.apply(ReplicatedState.batch(0, 1, List.of(StateRequest.of(command).encode())));
    }

    private void add(String type) {
        apply(new Command.AddWork(
                List.of(new Command.NewWork(Optional.empty(), type, new byte[] {'1'}, 50, 3, 60_000))));
    }

    private List<String> call() {
        return queue.call(state, who -> who.startsWith("gone"), now);
    }

    @Test
    void asManyAreCalledAsThereIsWorkForInTheOrderInWhichTheyCame() {
        for (int i = 0; i < 4_000; i++) {
            queue.add(new Command.ClaimWork("n" + i, Set.of(i % 2 == 0 ? "a" : "b"), 1), "w" + i);
        }
        assertThat(call()).isEmpty();
        add("a");
        add("a");
        assertThat(call()).containsExactly("w0", "w2");
        assertThat(queue.size()).isEqualTo(3_998);
        add("c");
        assertThat(call())
                .as("other entries call nobody else for the same items")
                .isEmpty();
        now = now.plus(ClaimQueue.RESERVED);
        assertThat(call()).as("the first two have not come").containsExactly("w4", "w6");
    }

    @Test
    void theNextClaimIsCalledAsSoonAsTheOneBeforeIsAnswered() {
        Command.ClaimWork claim = new Command.ClaimWork("n", Set.of("a"), 1);
        queue.add(claim, "first");
        queue.add(claim, "second");
        add("a");
        assertThat(call()).containsExactly("first");
        apply(claim);
        queue.answered(claim);
        assertThat(call()).isEmpty();
        assertThat(queue.hasReservations()).isFalse();
        add("a");
        assertThat(call()).containsExactly("second");
    }

    @Test
    void aChangeOfATypesRuleCallsItsClaims() {
        apply(new Command.PauseType("a", true));
        add("a");
        queue.add(new Command.ClaimWork("n", Set.of("a", "b"), 1), "waiter");
        assertThat(call()).isEmpty();
        apply(new Command.PauseType("a", false));
        assertThat(call()).containsExactly("waiter");
    }

    @Test
    void whoWantsMoreCountsForMoreAndWhoHasGoneForNothing() {
        queue.add(new Command.ClaimWork("n", Set.of(), 1), "gone");
        queue.add(new Command.ClaimWork("n", Set.of(), 3), "three");
        queue.add(new Command.ClaimWork("n", Set.of(), 1), "one");
        for (int i = 0; i < 3; i++) {
            add("t");
        }
        assertThat(call()).containsExactly("gone", "three");
        now = now.plus(ClaimQueue.RESERVED);
        assertThat(call()).containsExactly("one");
        assertThat(queue.size()).isZero();
    }

    @Test
    void aCordonedNodeKeepsItsPlaceAndTakesNobodysTurn() {
        queue.add(new Command.ClaimWork("a", Set.of(), 1), "cordoned");
        queue.add(new Command.ClaimWork("b", Set.of(), 1), "second");
        queue.add(new Command.ClaimWork("c", Set.of(), 1), "third");
        apply(new Command.CordonNode("a", "user", Optional.empty(), OptionalLong.empty(), false));
        add("t");
        assertThat(call()).containsExactly("second");
        now = now.plus(ClaimQueue.RESERVED);
        apply(new Command.UncordonNode("a", Optional.empty()));
        assertThat(call()).containsExactly("cordoned");
        assertThat(queue.remove("third"::equals)).containsExactly("third");
        assertThat(queue.size()).isZero();
    }
}
