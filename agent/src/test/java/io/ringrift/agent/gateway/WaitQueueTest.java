package io.ringrift.agent.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.StateRequest;
import java.util.List;
import java.util.Optional;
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
    void aLockIsForOneOfThoseWhoWaitForIt() {
        apply(new Command.AcquireLock("l", "x", 60_000));
        for (String who : List.of("y", "z")) {
            waitQueue.add(new Command.AcquireLock("l", who, 1_000), who);
            waitQueue.add(new Command.AcquireLock("free-" + who, who, 1_000), "free-" + who);
        }
        assertThat(call()).containsExactlyInAnyOrder("free-y", "free-z");
        apply(new Command.ReleaseLock("l", "x", 1));
        assertThat(call()).containsExactly("y");
        assertThat(waitQueue.remove("z"::equals)).containsExactly("z");
        assertThat(waitQueue.size()).isZero();
    }
}
