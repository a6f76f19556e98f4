package io.ringrift.agent.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.Secret;
import io.ringrift.agent.config.TokenRing;
import io.ringrift.agent.config.parser.ConfigStart;
import io.ringrift.agent.config.parser.ConfigState;
import io.ringrift.agent.config.parser.DirectoryRead;
import io.ringrift.agent.config.parser.Inputs;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** With a ring, its writer decides which token is sent and when an old one ends. */
class TokenRingTest {
    private static final Secret OLD = new Secret("the-old-token-of-it");
    private static final Secret NEW = new Secret("the-new-token-of-it");
    private static final Duration NOW = Duration.ofSeconds(1000);
    private static final Duration LATER = NOW.plus(TokenUsage.QUIET);

    private final Credential credential = new Credential(Optional.of(NEW));

    @Test
    void anAgentThatStartsWithANewCredentialSendsTheOldOneUntilTheRingChanges() {
        credential.replaceRing(ring(OLD), NOW);

        assertThat(credential.current()).contains(OLD);
        assertThat(credential.accepts(OLD.reveal(), LATER)).isTrue();
        assertThat(credential.accepts(NEW.reveal(), LATER)).isTrue();
        assertThat(report(NOW).lacksCredential()).isTrue();

        credential.replaceRing(ring(NEW), LATER);
        assertThat(credential.current()).contains(NEW);
        assertThat(credential.accepts(OLD.reveal(), LATER)).isFalse();
    }

    @Test
    void anOldTokenIsUnusedOnlyAfterAQuietTime() {
        credential.replaceRing(ring(NEW, OLD), NOW);
        assertThat(report(NOW).used()).isEmpty();
        assertThat(report(NOW).unused()).isEmpty();
        assertThat(report(LATER).unused()).containsExactly(1);

        credential.usage().sent(OLD, false, LATER);
        assertThat(report(LATER).used()).containsExactly(1);
        assertThat(report(LATER).unused()).isEmpty();
        assertThat(report(LATER.plus(TokenUsage.QUIET)).unused()).containsExactly(1);
    }

    @Test
    void aLocalProgramThatWritesRarelyCountsUntilItSendsTheNewToken() {
        credential.replaceRing(ring(OLD), NOW);
        credential.usage().sent(OLD, true, NOW);
        credential.replaceRing(ring(NEW, OLD), NOW);
        assertThat(report(LATER).used()).containsExactly(1);
        assertThat(report(NOW.plus(TokenUsage.LOCAL_MEMORY)).used()).isEmpty();

        credential.usage().sent(NEW, true, LATER);
        assertThat(report(LATER).unused()).containsExactly(1);
    }

    @Test
    void readsTheFile() {
        ConfigStart start = start("revision 7\n" + NEW.reveal() + "\r\n\n" + OLD.reveal() + "\n");

        assertThat(Inputs.started(start).state().config().security().tokenRing())
                .isEqualTo(ring(NEW, OLD));
    }

    @Test
    void refusesABadFileWithoutQuotingIt() {
        String tooMany = IntStream.rangeClosed(0, TokenRing.MAX_TOKENS)
                .mapToObj(number -> NEW.reveal() + number)
                .collect(Collectors.joining("\n"));
        Map.of("\n", "holds no token", NEW.reveal() + "\nshort", "line 2", tooMany, "too many")
                .forEach((text, problem) -> assertThat(((ConfigStart.Invalid) start(text)).text())
                        .contains("RINGRIFT_TOKEN_RING_FILE=/ring", problem)
                        .doesNotContain(NEW.reveal()));
    }

    private static ConfigStart start(String ring) {
        return ConfigState.start(Inputs.input(
                Inputs.keys("RINGRIFT_TOKEN_RING_FILE=/ring"),
                new DirectoryRead.None(),
                Map.of(Path.of("/ring"), Inputs.text(ring))));
    }

    private static Optional<TokenRing> ring(Secret... tokens) {
        return Optional.of(new TokenRing(List.of(tokens), OptionalLong.of(7)));
    }

    private TokenUsage.Report report(Duration now) {
        return credential.ringReport(now).orElseThrow();
    }
}
