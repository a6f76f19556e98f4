package io.ringrift.agent.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ringrift.agent.state.backup.StateMemory;
import io.ringrift.agent.state.model.Command;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class StateMemoryTest {
    private static final long MIB = 1 << 20;

    private final Replica replica = new Replica();

    private void put(int mebibytes) {
        for (int i = 0; i < mebibytes; i++) {
            replica.ask(new Command.PutKey("k" + i, new byte[1 << 20], OptionalLong.empty()));
        }
    }

    private OptionalLong next(long... rooms) {
        OptionalLong next = StateLimit.next(
                replica.state,
                java.util.Arrays.stream(rooms).mapToObj(room -> room * MIB).toList());
        next.ifPresent(limit -> replica.ask(new Command.LimitState(limit)));
        return next;
    }

    /** As the table in docs/use/state.md has it; a heap is a little smaller than what Java is told. */
    @Test
    void theRoomFollowsTheHeap() {
        long[][] table = {{30, 11}, {62, 24}, {190, 24}, {254, 39}, {510, 103}, {1_022, 231}, {2_250, 512}, {9_000, 512}
        };
        for (long[] each : table) {
            assertThat(StateMemory.roomBytes(each[0] * MIB))
                    .as(each[0] + " MiB")
                    .isEqualTo(each[1] * MIB);
        }
    }

    @Test
    void theVoterWithTheLeastMemoryDecidesOnceItMatters() {
        put(5);
        assertThat(StateLimit.isWorthAsking(replica.state, 400 * MIB)).isFalse();
        put(8);
        assertThat(StateLimit.isWorthAsking(replica.state, 400 * MIB)).isTrue();
        assertThat(next(400, 78, 400)).hasValue(78 * MIB);
        assertThat(next(400, 78, 400)).isEmpty();
        assertThat(next(400, 12, 400)).as("one was replaced by a smaller one").hasValue(12 * MIB);
    }

    @Test
    void aSnapshotThatWouldEndTheProcessIsRefusedWithWhatItNeeds() {
        assertThatCode(() -> StateMemory.requireRoom(45 * MIB, 126 * MIB)).doesNotThrowAnyException();
        assertThatThrownBy(() -> StateMemory.requireRoom(450 * MIB, 126 * MIB))
                .hasMessageContaining("450 MiB")
                .hasMessageContaining("at least 996 MiB");
    }
}
