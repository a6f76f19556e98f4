package io.ringrift.operator.secrets;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.SecretBuilder;
import java.util.Base64;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class LimitedTokensTest {
    @Test
    void atMost250HashesAndNothingElseReachTheConfigMap() {
        var secret = new SecretBuilder().addToData("a-password", encoded("secret"));
        IntStream.rangeClosed(0, 250).forEach(i -> secret.addToData("token-" + i, encoded("role=read&sha256=aa")));

        assertThat(LimitedTokens.lines(secret.build()).lines())
                .hasSize(250)
                .allMatch(line -> line.startsWith("token-"));
    }

    private static String encoded(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(UTF_8));
    }
}
