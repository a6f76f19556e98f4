package io.ringrift.agent.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.config.io.ConfigLoader;
import io.ringrift.agent.config.parser.ConfigStart;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class StorageGateTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            any     | true  | true  | false |
            ephemeral | true | true | false |
            refused | false | false | false | has no volumes
            refused | false | true  | true  | has no volumes
            volume  | false | false | false |
            volume  | true  | true  | true  | cannot write to spec.workloadRef.stateVolume
            volume  | false | true  | false | until its pods have the volumes
            volume  | false | true  | true  |
            """)
    void anAgentRefusesUnlessItsDirectoryIsAllowed(
            String storage, boolean fallback, boolean emptyDir, boolean holdsState, String cause) {
        var environment = new HashMap<>(Map.of("RINGRIFT_NODE_ID", "n-0", "RINGRIFT_STATE_STORAGE", storage));
        if (holdsState) {
            environment.put("RINGRIFT_RAFT_STATE_GROUP", "1-0a1b2c3d");
        }
        AgentConfig config =
                ((ConfigStart.Started) ConfigLoader.load(environment)).state().config();

        Optional<String> problem = new StorageGate(() -> config, fallback, emptyDir).problem();

        if (cause == null) {
            assertThat(problem).isEmpty();
        } else {
            assertThat(problem.orElseThrow()).contains(cause, "spec.ephemeralState");
        }
    }
}
