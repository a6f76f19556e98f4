package io.ringrift.agent.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.Secret;
import io.ringrift.agent.config.tokens.LimitedTokens;
import io.ringrift.agent.output.PartEndings;
import io.ringrift.agent.output.Span;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class TokenMaskTest {
    private static final String TOKEN = "q7Zk/3fHx0-Lw9_bTn2VcR8sYd5JmA1eUo6GiP4hXlN";
    private static final String STARS = "*".repeat(TOKEN.length());
    private static final TokenMask MASK = new TokenMask(List.of(new Secret(TOKEN)), LimitedTokens.NONE);

    @Test
    void aTokenIsMaskedAtEveryPositionAndTheRestStays() {
        for (int length = 0; length < 50; length++) {
            String before = "é" + ".".repeat(length);
            assertThat(inPart(before + TOKEN + TOKEN + " q7Zk ü")).isEqualTo(before + STARS + STARS + " q7Zk ü");
        }
    }

    @Test
    void partsOfAnySizeLeaveAtMostSevenCharacters() {
        byte[] output = ("TOKEN=" + TOKEN + "\nnext").getBytes(UTF_8);
        var attempt = new PartEndings.Attempt("job", 1, "node");
        for (int size = 1; size <= output.length; size++) {
            PartEndings endings = new PartEndings();
            StringBuilder stored = new StringBuilder();
            for (int offset = 0; offset < output.length; offset += size) {
                Span part =
                        new Span(offset, Arrays.copyOfRange(output, offset, Math.min(offset + size, output.length)));
                String masked = new String(MASK.inPart(endings.extend(attempt, part)), UTF_8);
                stored.append(masked, masked.length() - part.bytes().length, masked.length());
            }
            assertThat(stored).as("parts of %d", size).matches("TOKEN=.{7}\\*{36}\nnext");
        }
    }

    @Test
    void aPartIsMaskedWithoutItsNeighbours() {
        assertThat(inPart("TOKEN=" + TOKEN.substring(0, 8))).isEqualTo("TOKEN=********");
        assertThat(inPart(TOKEN.substring(35) + "\n")).isEqualTo("********\n");
    }

    @Test
    void jsonKeepsAllOtherBytesAndEscapesHideNoToken() {
        String escaped = TOKEN.replace("/", "\\/").replace("q", "\\u0071");
        String json = "{\"n\": 1.50, \"a\\\"\": [\"\\u00e9\\n%s\\\\\", \"%s\"]}";

        assertThat(new String(MASK.inData(json.formatted(escaped, TOKEN).getBytes(UTF_8)), UTF_8))
                .isEqualTo(json.formatted(STARS, STARS));
    }

    @Test
    void aShortenedTokenIsMaskedInAnErrorButNotInData() {
        byte[] json = ("\"..." + TOKEN.substring(27) + "\"").getBytes(UTF_8);

        assertThat(new String(MASK.inMessage(json), UTF_8)).isEqualTo("\"..." + "*".repeat(16) + "\"");
        assertThat(MASK.inData(json)).isEqualTo(json);
    }

    private static String inPart(String text) {
        return new String(MASK.inPart(text.getBytes(UTF_8)), UTF_8);
    }
}
