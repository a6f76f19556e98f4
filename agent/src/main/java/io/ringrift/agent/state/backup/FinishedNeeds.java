package io.ringrift.agent.state.backup;

import io.ringrift.agent.state.finished.Usage;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.RoomCommands;
import io.ringrift.agent.state.room.RoomPlanner;
import java.util.List;
import java.util.Optional;

/** Decides whether the voters have room for the finished work of a backup. */
public final class FinishedNeeds {
    private static final long MIB = 1L << 20;

    private FinishedNeeds() {}

    /**
     * Says what is lacking, and how to give it. A cluster takes whatever it could have come to hold itself.
     *
     * @param least what the smallest voter has for finished work
     */
    public static Optional<String> problem(
            Usage finished, RestoreNeeds rest, RoomCommands.Limit least, List<VoterMemory> voters) {
        long heapLimit = voters.stream().mapToLong(VoterMemory::room).min().orElse(Budget.MAX_BYTES);
        // The present state stays until the whole backup has come.
        long freeHeap = voters.stream()
                .mapToLong(voter -> voter.capacity() - voter.held() - rest.packed())
                .min()
                .orElse(Long.MAX_VALUE);
        Usage limit = RoomPlanner.limit(least, heapLimit, 0);
        Usage most = RoomPlanner.most(limit);
        if (finished.bytes() > most.bytes()) {
            return Optional.of("This backup has " + finished.bytes() / MIB + " MiB of finished work, and the smallest"
                    + " voter's volume has room for " + limit.bytes() / MIB + " MiB. Give the voters volumes as large"
                    + " as those of the cluster that made the backup (spec.storage.size).");
        }
        if (finished.indexBytes() > Math.min(most.indexBytes(), freeHeap)) {
            return Optional.of("The index of this backup's finished work takes " + finished.indexBytes() / MIB
                    + " MiB of heap memory, which a voter lacks. Raise spec.agent.resources.limits.memory"
                    + (finished.indexBytes() > most.indexBytes()
                            ? "."
                            : ", or first delete some of the present state."));
        }
        return Optional.empty();
    }
}
