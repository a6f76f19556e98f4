package io.ringrift.agent.state.room;

import static io.ringrift.agent.state.ArchivingLeader.MIB;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.state.ArchivingLeader;
import io.ringrift.agent.state.Replica;
import io.ringrift.agent.state.model.RoomCommands.Limit;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FinishedLimitTest {
    private final ArchivingLeader queue = new ArchivingLeader(new Replica(), 128 * MIB);
    private int added;

    private void run(int count) {
        for (int i = 0; i < count; i++) {
            queue.add("job-" + added++, "job");
            queue.run("job", 1, 200_000);
        }
    }

    private Limit present() {
        return queue.replica.state.work().archived().limit();
    }

    private Optional<Limit> room(long mebibytes) {
        return Optional.of(
                new Limit(mebibytes * MIB, present().indexBytes(), present().records()));
    }

    private void agree(long smallest) {
        FinishedLimit.next(present(), queue.replica.state.finished().bytes(), List.of(room(128), room(smallest)))
                .ifPresent(queue::ask);
    }

    @Test
    void aNeighbourThatFillsOneVolumeForAWhileCostsNoResult() {
        run(550);

        agree(26);
        run(10);
        agree(128);
        run(50);

        assertThat(queue.replica.state.work().size()).isEqualTo(610);
    }

    @Test
    void aVolumeThatStaysFullStopsTheirGrowth() {
        run(300);
        long stored = queue.replica.state.finished().bytes();

        for (int round = 0; round < 20; round++) {
            agree(26);
            run(20);
        }

        assertThat(queue.replica.state.finished().bytes()).isBetween(stored, stored * 17 / 16);
    }

    @Test
    void theLimitFollowsTheVolumeWhileLittleIsStored() {
        run(10);

        agree(26);

        assertThat(present().bytes()).isEqualTo(26 * MIB);
    }

    @Test
    void theFirstLimitKeepsWhatWasRestored() {
        assertThat(FinishedLimit.next(Limit.UNKNOWN, 100 * MIB, List.of(room(64))))
                .isEqualTo(room(100));
    }
}
