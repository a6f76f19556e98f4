package io.ringrift.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.ringrift.client.StubAgent.Answer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class InputsTest {
    @Test
    void aConfigWithANumberThatJsonLacksIsRefused() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NewWork.of("a").config(Map.of("clip", List.of(1, Double.POSITIVE_INFINITY))))
                .withMessageStartingWith("config.clip[1]: Infinity cannot be sent");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> NewWork.of("a").config(Map.of("loss", Float.NaN)))
                .withMessageStartingWith("config.loss: NaN");
    }

    @Test
    void theLastTokenIsKeptWhileItsFileIsMissingOrEmpty(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("token"), "\uFEFFfirst\r\n");
        TokenReader token = new TokenReader(Settings.of(Map.of(Settings.TOKEN_FILE, file.toString())));
        assertThat(token.read()).contains("first");

        Files.delete(file);
        assertThat(token.read()).contains("first");
        Files.createFile(file);
        assertThat(token.read()).contains("first");
        Files.writeString(file, "second");
        assertThat(token.read()).contains("second");
    }

    @Test
    void aCallOutlastsTheErrorPageOfAProxy() throws IOException {
        try (StubAgent agent =
                StubAgent.inTurn(new Answer(503, "<html>"), Answer.ok("{\"key\": \"a\", \"version\": 3}"))) {
            RingRift client = new RingRift.Builder(Map.of()).url(agent.url()).build();

            assertThat(client.keys().put("a", 1)).isEqualTo(3);
        }
    }

    @Test
    void theNearestNameIsSuggested() {
        assertThat(Names.suggestion("Trian", List.of("evaluate", "train"))).isEqualTo(" Did you mean 'train'?");
        assertThat(Names.suggestion("export", List.of("evaluate", "train"))).isEmpty();
    }
}
