package io.ringrift.agent.state;

import io.ringrift.agent.state.work.WorkObserver;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * What became of an entry.
 *
 * @param accepted false: it was refused as a whole and changed nothing
 * @param epoch the leadership's epoch after it
 * @param holder who leads under that epoch
 * @param results of its commands, in their order; empty for an entry without commands
 * @param work tells an observer what it did to work; empty except at the node that proposed it
 */
public record Applied(
        boolean accepted,
        long epoch,
        Optional<String> holder,
        List<byte[]> results,
        List<Consumer<WorkObserver>> work) {
    public Applied(boolean accepted, long epoch, Optional<String> holder, List<byte[]> results) {
        this(accepted, epoch, holder, results, List.of());
    }

    public Applied with(WorkEvents recorded) {
        return new Applied(accepted, epoch, holder, results, recorded.events());
    }
}
