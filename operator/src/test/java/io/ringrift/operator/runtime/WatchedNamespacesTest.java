package io.ringrift.operator.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class WatchedNamespacesTest {
    @Test
    void watchesThatReopenInTurnAreNoOutage() {
        assertThat(WatchedNamespaces.lasting(Map.of("a", Set.of("Pod")), Map.of("a", Set.of("Service"))))
                .isEmpty();
    }

    @Test
    void aWatchThatIsMissingTwiceIsAnOutageOfItsNamespace() {
        Map<String, Set<String>> before = Map.of("a", Set.of("Pod"), "b", Set.of("Pod"));
        Map<String, Set<String>> now = Map.of("a", Set.of("Pod", "Service"), "b", Set.of(), "c", Set.of("Pod"));

        assertThat(WatchedNamespaces.lasting(before, now)).containsExactly("a");
    }
}
