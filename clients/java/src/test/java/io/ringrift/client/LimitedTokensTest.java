package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.util.Map;
import org.junit.jupiter.api.Test;

class LimitedTokensTest {
    private static final String TOKEN = "rrt_gpu_" + "0".repeat(64);

    @Test
    void aNodeIdGetsTheTokensPrefixOnceAndStaysValid() {
        assertThat(LimitedTokens.ownNode(TOKEN, "box")).contains("gpu--box");
        assertThat(LimitedTokens.ownNode(TOKEN, "gpu--box")).contains("gpu--box");
        assertThat(LimitedTokens.ownNode(TOKEN, "a".repeat(57) + "-b")).contains("gpu--" + "a".repeat(57));
        assertThat(LimitedTokens.ownNode("the-clusters-credential", "box")).isEmpty();
    }

    @Test
    void aCaThatCannotBeUsedIsRefusedByName() {
        assertThat(Trust.of(Map.of("RINGRIFT_CA_FILE", ""))).isEmpty();
        for (String name : new String[] {"RINGRIFT_CA_FILE", "RINGRIFT_CA_DATA"}) {
            assertThatExceptionOfType(ConfigurationException.class)
                    .isThrownBy(() -> Trust.of(Map.of(name, "nothing")))
                    .withMessageStartingWith(name);
        }
    }
}
