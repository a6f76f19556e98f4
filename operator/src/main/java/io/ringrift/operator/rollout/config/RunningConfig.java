package io.ringrift.operator.rollout.config;

import io.ringrift.operator.api.Modes;
import java.util.List;

/**
 * A configuration that an earlier resource of the same name handed out.
 *
 * @param source who shows it, for a sentence, such as "the agents"
 * @param voters empty if it does not say
 * @param recoveryGeneration 0 if it does not say
 */
public record RunningConfig(String source, long generation, Modes modes, List<String> voters, long recoveryGeneration) {
    public RunningConfig {
        voters = List.copyOf(voters);
    }
}
