package io.ringrift.agent.config.tokens;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LimitedTokensTest {
    private static final String A = "a".repeat(64);
    private static final String GOOD = "gpu role=worker&sha256=" + "b".repeat(64);

    @Test
    void readsWhatThePluginWrites() {
        LimitedTokens tokens = LimitedTokens.parse(GOOD
                + "\n\nci created=2026-01-01T00%3A00%3A00Z&expires=2026-02-01T00%3A00%3A00Z&role=submit&sha256=" + A
                + "&type=a+b%26c&type=%C3%A9");

        LimitedToken ci = tokens.byHash().get(A);
        assertThat(ci.types()).containsExactly("a b&c", "é");
        assertThat(ci.lease()).isEqualTo(Duration.ofMinutes(10));
        assertThat(tokens.isValid(ci, Instant.parse("2026-01-31T23:59:59Z"))).isTrue();
        assertThat(tokens.isValid(ci, Instant.parse("2026-02-01T00:00:00Z"))).isFalse();
        assertThat(tokens.ownsNode("gpu--1", Instant.EPOCH)).isTrue();
        assertThat(tokens.ownsNode("gpu-1", Instant.EPOCH)).isFalse();
        assertThat(tokens.ownsNode("ci--1", Instant.EPOCH)).isFalse();
        // The plugin's test has the same value.
        assertThat(tokens.digest()).isEqualTo("b1da1a1755748f47");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "a--b role=read&sha256=HASH",
                "a role=admin&sha256=HASH",
                "a role=read&role=worker&sha256=HASH",
                "a role=read&sha256=HASH&prefix=x",
                "a role=read&sha256=HASH&expires=rrt_pasted",
                "a role=read&sha256=HASH&type=%zz",
                "a role=worker&sha256=HASH&lease=0",
                "a role=read&sha256=rrt_pasted",
                "rrt_pasted"
            })
    void aBadLineGrantsNothingAndIsNotQuoted(String line) {
        LimitedTokens tokens = LimitedTokens.parse(GOOD + "\n" + line.replace("HASH", A));

        assertThat(tokens.byHash().values()).extracting(LimitedToken::name).containsExactly("gpu");
        assertThat(tokens.ignored())
                .singleElement()
                .asString()
                .startsWith("line 2 ")
                .doesNotContain("pasted");
    }
}
