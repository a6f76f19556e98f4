package io.ringrift.agent.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WaitQueueTest {
    private final ReplicatedState state = new ReplicatedState();
    private final WaitQueue<String> waitQueue = new WaitQueue<>();

    private void apply(Command command) {
        state.apply(ReplicatedState.batch(0, 1, List.of(StateRequest.of(command).encode())));
    }

    private void add(String type) {
        apply(new Command.AddWork(
                List.of(new Command.NewWork(Optional.empty(), type, new byte[] {'1'}, 50, 3, 60_000))));
    }

    private List<String> call() {
        return waitQueue.call(state, who -> who.startsWith("gone"));
    }

    @Test
    void asManyAreCalledAsThereIsWorkForInTheOrderInWhichTheyCame() {
        for (int i = 0; i < 4_000; i++) {
            waitQueue.add(new Command.ClaimWork("n" + i, Set.of(i % 2 == 0 ? "a" : "b"), 1), "w" + i);
        }
        assertThat(call()).isEmpty();
        add("a");
        add("a");
        assertThat(call()).containsExactly("w0", "w2");
        assertThat(waitQueue.size()).isEqualTo(3_998);
        assertThat(call()).as("the first two have not claimed it yet").containsExactly("w4", "w6");
    }

    @Test
    void whoWantsMoreCountsForMoreAndWhoHasGoneForNothing() {
        waitQueue.add(new Command.ClaimWork("n", Set.of(), 1), "gone");
        waitQueue.add(new Command.ClaimWork("n", Set.of(), 3), "three");
        waitQueue.add(new Command.ClaimWork("n", Set.of(), 1), "one");
        for (int i = 0; i < 3; i++) {
            add("t");
        }
        assertThat(call()).containsExactly("gone", "three");
        assertThat(call()).containsExactly("one");
        assertThat(waitQueue.size()).isZero();
    }

    @Test
    void aCordonedNodeKeepsItsPlaceAndTakesNobodysTurn() {
        waitQueue.add(new Command.ClaimWork("a", Set.of(), 1), "cordoned");
        waitQueue.add(new Command.ClaimWork("b", Set.of(), 1), "second");
        waitQueue.add(new Command.ClaimWork("c", Set.of(), 1), "third");
        apply(new Command.CordonNode("a", "user", Optional.empty(), OptionalLong.empty(), false));
        add("t");
        assertThat(call()).containsExactly("second");
        apply(new Command.UncordonNode("a", Optional.empty()));
        assertThat(call()).containsExactly("cordoned");
        assertThat(waitQueue.remove("third"::equals)).containsExactly("third");
        assertThat(waitQueue.size()).isZero();
    }
}
