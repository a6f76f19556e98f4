package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.StateRequest;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class RaisedTokensTest {
    private static final long NOW = 1_800_000_000_000L;

    private final ReplicatedState state = new ReplicatedState();

    @Test
    void heldLocksKeepTheirTokensAndAnEarlierClockLowersNothing() throws IOException {
        assertThat(acquire("held")).isOne();
        state.apply(ReplicatedState.raiseTokens(2, NOW));
        long raised = acquire("new");
        assertThat(raised).isGreaterThan(NOW * 1_000);
        assertThat(acquire("held")).isOne();

        state.apply(ReplicatedState.raiseTokens(4, NOW / 2));
        assertThat(acquire("next")).isEqualTo(raised + 1);
    }

    @Test
    void raisingChangesNeitherWhetherTheStateIsUsedNorWhoCanReadIt() throws IOException {
        state.apply(ReplicatedState.raiseTokens(2, NOW + 123));
        assertThat(state.isUnused()).isTrue();
        assertThat(state.appliedKind()).isEqualTo(EntryKinds.FIRST);

        apply(new Command.ReleaseLock("lock", "a", acquire("lock")));
        state.apply(ReplicatedState.raiseTokens(4, NOW + 5_000));
        assertThat(state.isUnused()).isFalse();
    }

    private long acquire(String name) throws IOException {
        return ((Answer.Held) apply(new Command.AcquireLock(name, "a", 60_000)))
                .lock()
                .token();
    }

    private Answer apply(Command command) throws IOException {
        byte[] entry =
                ReplicatedState.batch(0, NOW, List.of(StateRequest.of(command).encode()));
        return Answer.decode(state.apply(entry).results().getFirst());
    }
}
