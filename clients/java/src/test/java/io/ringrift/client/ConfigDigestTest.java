package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ConfigDigestTest {
    private static String digest(Object... configs) {
        ConfigDigest digest = new ConfigDigest();
        String last = "";
        for (Object config : configs) {
            last = digest.add(Json.tree(config));
        }
        return last;
    }

    @Test
    void coversEveryConfigAndTheirOrder() {
        assertThat(digest(1, 2, 3)).isEqualTo(digest(1, 2, 3)).isNotIn(digest(2, 1, 3), digest(12, 3), digest(0, 2, 3));
        assertThat(ConfigDigest.count(digest(1, 2, 3))).hasValue(3);
        assertThat(ConfigDigest.count(digest(1).replace("java", "py"))).isEmpty();
    }

    @Test
    void sortsOnlyWhatTheJvmShuffles() {
        Map<String, Object> config = new LinkedHashMap<>();
        config.put("z", List.of(2, Map.of("q", 1, "lr", 2, "batch", 3, "seed", 4, "depth", 5)));
        config.put("none", null);
        config.put("a", Set.of("x", "gpu", "big", "spot"));

        assertThat(Json.tree(ConfigDigest.inStableOrder(config)))
                .hasToString("{\"z\":[2,{\"batch\":3,\"depth\":5,\"lr\":2,\"q\":1,\"seed\":4}],\"none\":null,"
                        + "\"a\":[\"big\",\"gpu\",\"spot\",\"x\"]}");
    }
}
