package io.ringrift.operator.podupdate;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SpreadConstraintsTest {

    private static final Map<String, Map<String, String>> NODES = Map.of(
            "a", Map.of("host", "a", "zone", "1", "region", "r"),
            "b", Map.of("host", "b", "zone", "1", "region", "r"),
            "c", Map.of("host", "c", "zone", "2", "region", "r"));

    @ParameterizedTest
    @CsvSource({
        "host,   1, DoNotSchedule,  persistentVolumeClaim, aab,   true",
        "zone,   1, DoNotSchedule,  persistentVolumeClaim, aab,   true",
        "host,   1, DoNotSchedule,  emptyDir,              aab,   false",
        "host,   1, ScheduleAnyway, persistentVolumeClaim, aab,   false",
        "host,   2, DoNotSchedule,  persistentVolumeClaim, aab,   false",
        "host,   1, DoNotSchedule,  persistentVolumeClaim, aabcc, false",
        "zone,   1, DoNotSchedule,  persistentVolumeClaim, aac,   false",
        "region, 1, DoNotSchedule,  persistentVolumeClaim, aab,   false",
        "rack,   1, DoNotSchedule,  persistentVolumeClaim, aab,   false",
        "    ,   1, DoNotSchedule,  persistentVolumeClaim, aab,   false",
        "host,    , DoNotSchedule,  persistentVolumeClaim, aab,   false"
    })
    void aMemberMayBeStrandedOnlyIfItHasAClaimAndCannotReturn(
            String key, Integer maxSkew, String whenUnsatisfiable, String volume, String nodes, boolean stranded) {
        PodSpec template = Serialization.unmarshal(
                "topologySpreadConstraints: [{topologyKey: %s, maxSkew: %d, whenUnsatisfiable: %s}]"
                        .formatted(key, maxSkew, whenUnsatisfiable),
                PodSpec.class);
        List<Pod> members = IntStream.range(0, nodes.length())
                .mapToObj(ordinal -> Serialization.unmarshal(
                        "metadata: {name: demo-%d}\nspec: {nodeName: %c, volumes: [{%s: {}}]}"
                                .formatted(ordinal, nodes.charAt(ordinal), volume),
                        Pod.class))
                .toList();

        assertThat(new SpreadConstraints(template, members, NODES).mayStrand("demo-1"))
                .isEqualTo(stranded);
    }
}
