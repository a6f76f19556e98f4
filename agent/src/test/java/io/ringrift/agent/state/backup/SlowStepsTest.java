package io.ringrift.agent.state.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.Replica;
import io.ringrift.agent.state.model.SlowSteps;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What other threads can see while a voter with a small heap replaces its state. */
@Tag("slow")
class SlowStepsTest implements SlowSteps {
    private static final Seen OLD_STATE = new Seen(false, 1, 1);
    private static final Seen LOADING = new Seen(true, 0, 1);

    private final List<Seen> seen = new ArrayList<>();
    private final Replica voter = new Replica(new StateHeap(31 << 20, () -> {}), this);

    private record Seen(boolean loading, int items, long reportedItems) {}

    @Override
    public <T, E extends Exception> T run(Step<T, E> step) throws E {
        T result = step.run();
        seen.add(look());
        return result;
    }

    @Test
    void aRestoreShowsTheOldStateAndThenSaysThatItIsLoading() throws IOException {
        voter.add("old", 1);

        voter.restore(Replica.plan(CraftedBackups.work(2_000, 0)));

        assertThat(seen.stream().distinct()).containsExactly(OLD_STATE, LOADING);
        assertThat(look()).isEqualTo(new Seen(false, 2_000, 2_000));
    }

    @Test
    void soDoesASnapshot() throws IOException {
        voter.add("old", 1);

        voter.state.makeRoomForSnapshot();
        voter.state.readSnapshot(new ByteArrayInputStream(new Replica().snapshot())::read);

        assertThat(seen).containsExactly(OLD_STATE, LOADING);
        assertThat(look()).isEqualTo(new Seen(false, 0, 0));
    }

    private Seen look() {
        return new Seen(
                voter.state.isLoading(),
                voter.state.work().size(),
                voter.state.sizes().get("work"));
    }
}
