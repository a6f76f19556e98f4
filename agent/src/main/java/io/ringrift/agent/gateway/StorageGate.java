package io.ringrift.agent.gateway;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.Rules;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Refuses to add to a state that would end with its pods. What is stored can still be read, finished and deleted.
 *
 * @param fallback the agent could not write to its volume, and uses an emptyDir instead
 * @param emptyDir the system shows that the data directory is an emptyDir
 */
public record StorageGate(Supplier<AgentConfig> config, boolean fallback, boolean emptyDir) {
    private static final String OR_EPHEMERAL =
            " To store them anyway, and lose them with the pods, set spec.ephemeralState to true.";

    /** Says why this agent refuses additions while it leads, with the ways out. */
    public Optional<String> problem() {
        return cause(config.get().raft()).map(cause -> cause + OR_EPHEMERAL);
    }

    Optional<Answer> refusal(Command command) {
        if (!adds(command)) {
            return Optional.empty();
        }
        return problem()
                .map(problem -> new Answer.Refusal(
                        Answer.Code.LIMIT_EXCEEDED, problem, Map.of("reason", "no_volume", "retry", "never")));
    }

    private Optional<String> cause(AgentConfig.Raft raft) {
        return switch (raft.storage()) {
            case ANY, EPHEMERAL -> Optional.empty();
            case VOLUME -> volumeProblem(raft);
            case REFUSED ->
                Optional.of("This cluster has no volumes, so it stores no keys, work or locks. Set spec.storage.size,"
                        + " or spec.workloadRef.stateVolume for an adopted StatefulSet.");
        };
    }

    private Optional<String> volumeProblem(AgentConfig.Raft raft) {
        if (fallback) {
            return Optional.of("The agent cannot write to spec.workloadRef.stateVolume, so it stores no keys, work or"
                    + " locks. The resource's condition DataDurable says how to repair that.");
        }
        // A state that exists already stays in service while it moves to volumes.
        if (emptyDir && raft.known().group().isEmpty()) {
            return Optional.of("The cluster stores no keys, work or locks until its pods have the volumes of"
                    + " spec.storage or spec.workloadRef.stateVolume. Wait for the resource's condition DataDurable.");
        }
        return Optional.empty();
    }

    private static boolean adds(Command command) {
        return switch (command) {
            case Command.AcquireLock _ -> true;
            case Command.LimitType type -> type.limit().isPresent();
            case Command.PauseType type -> type.paused();
            default -> Rules.addsData(command);
        };
    }
}
