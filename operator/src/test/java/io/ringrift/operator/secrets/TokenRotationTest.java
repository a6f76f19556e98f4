package io.ringrift.operator.secrets;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.observation.AgentSecurity;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TokenRotationTest {
    private static final String OLD = "the-old-token-of-it";
    private static final String NEW = "the-new-token-of-it";
    private static final Instant NOW = Instant.parse("2026-11-22T12:00:00Z");
    private static final Instant LATER = NOW.plus(Duration.ofHours(1));
    private static final Optional<String> REVOKE = Optional.of("leaked");

    /** Kubelets deliver at random times, pods restart with the newest Secrets, and the user edits again and again. */
    @Test
    void everyAgentAlwaysAcceptsWhatEveryOtherSends() {
        Random random = new Random(Long.getLong("ringrift.seed", 0));
        for (int run = 0; run < 50; run++) {
            TokenRing stored = ring(OLD);
            String credential = OLD;
            Map<String, TokenRing> mounted = new HashMap<>(Map.of("a", stored, "b", stored, "c", stored));
            for (int tick = 0; tick < 600; tick++) {
                boolean settling = tick > 300;
                if (!settling && random.nextInt(40) == 0) {
                    credential = random.nextInt(5) == 0 ? OLD : NEW + tick;
                }
                Map<String, AgentSecurity.Ring> reports = new HashMap<>();
                for (String pod : List.of("a", "b", "c")) {
                    if (random.nextInt(8) == 0) {
                        mounted.put(pod, stored);
                    }
                    reports.put(pod, report(mounted.get(pod), Set.of(), positions(mounted.get(pod))));
                }
                var holders = new TokenHolders(reports, Set.of(), false, List.of(), Optional.empty());
                stored = next(stored, credential, holders, NOW.plusSeconds(10L * tick))
                        .ring();
                for (TokenRing sender : mounted.values()) {
                    assertThat(stored.tokens()).contains(sender.first());
                    mounted.values()
                            .forEach(receiver -> assertThat(receiver.tokens()).contains(sender.first()));
                }
            }
            assertThat(stored.tokens()).containsExactly(credential);
        }
    }

    @Test
    void aSilentAgentHoldsTheSwitchUntilTheUserRevokes() {
        TokenRing both = ring(OLD, NEW);
        TokenRotation waiting = next(both, NEW, silent(Optional.empty()), LATER);
        assertThat(waiting.ring()).isEqualTo(both);
        assertThat(waiting.behind()).containsExactly("a");
        assertThat(next(both, NEW, silent(REVOKE), NOW).ring()).isEqualTo(both);

        TokenRing switched = next(both, NEW, silent(REVOKE), LATER).ring();
        assertThat(switched.tokens()).containsExactly(NEW, OLD);
        TokenRing ended = next(switched, NEW, silent(REVOKE), LATER.plus(TokenRotation.DELIVERY))
                .ring();
        assertThat(ended.tokens()).containsExactly(NEW);
        assertThat(ended.fulfilled()).isEqualTo(REVOKE);
    }

    @Test
    void anUnusedTokenEndsAfterFiveMinutes() {
        TokenRing both = ring(NEW, OLD);
        var reports = Map.of("a", report(both, Set.of(), Set.of(1)));
        var unused = new TokenHolders(reports, Set.of(), false, List.of(), Optional.empty());

        assertThat(next(both, NEW, unused, NOW.plusSeconds(299)).overlaps()).isTrue();
        assertThat(next(both, NEW, unused, NOW.plusSeconds(301)).overlaps()).isFalse();
    }

    @Test
    void aTokenInUseHoldsAndItsPodIsNamedUntilItIsRevokedOnce() {
        TokenRing both = ring(NEW, OLD);
        TokenRotation held = next(both, NEW, using(both, Optional.empty()), LATER);
        assertThat(held.ring()).isEqualTo(both);
        assertThat(held.senders()).containsExactly("a");

        assertThat(next(both, NEW, using(both, REVOKE), NOW).ring().tokens()).containsExactly(NEW);
        assertThat(next(both.fulfilling(REVOKE), NEW, using(both, REVOKE), LATER)
                        .overlaps())
                .isTrue();
    }

    @Test
    void poolMembersGetTheTimeOfADeliveryAndKeepTheOldToken() {
        var holders = new TokenHolders(Map.of(), Set.of(), true, List.of(), Optional.empty());

        assertThat(next(ring(NEW, OLD), NEW, holders, LATER).heldForPools()).isTrue();
        assertThat(next(ring(OLD, NEW), NEW, holders, NOW).ring().first()).isEqualTo(OLD);
        assertThat(next(ring(OLD, NEW), NEW, holders, NOW.plus(TokenRotation.DELIVERY))
                        .ring()
                        .first())
                .isEqualTo(NEW);
    }

    @Test
    void theOldTokenEndsOnceNoPoolPodIsOlderThanTheRotation() {
        TokenRing ring = ring(NEW, OLD);
        var unused = Map.of("a", report(ring, Set.of(), Set.of(1)));
        Instant newer = NOW.plusSeconds(1);

        var oneOld = new TokenHolders(unused, Set.of(), true, List.of(NOW, newer), Optional.empty());
        assertThat(next(ring, NEW, oneOld, LATER).heldForPools()).isTrue();

        var allNew = new TokenHolders(unused, Set.of(), true, List.of(newer, newer), Optional.empty());
        assertThat(next(ring, NEW, allNew, LATER).ring().tokens()).containsExactly(NEW);
    }

    @Test
    void aRevocationWithPoolMembersEndsAtTheTimeThatItFirstNamed() {
        var holders = new TokenHolders(Map.of(), Set.of(), true, List.of(), REVOKE);
        TokenRotation rotation = next(ring(OLD), NEW, holders, LATER);
        Instant end = rotation.revokedBy().orElseThrow();
        assertThat(end).isEqualTo(LATER.plus(Duration.ofMinutes(6)));

        for (Instant now = LATER; now.isBefore(end); now = now.plusSeconds(10)) {
            rotation = next(rotation.ring(), NEW, holders, now);
            assertThat(rotation.revokedBy()).contains(end);
        }

        assertThat(rotation.ring().tokens()).containsExactly(NEW);
        assertThat(next(rotation.ring(), NEW, holders, end).revokedBy()).isEmpty();
    }

    @Test
    void aRevocationBeforeTheChangeOfTheCredentialSaysSoOnce() {
        TokenRotation early = next(ring(OLD), OLD, silent(REVOKE), LATER);

        assertThat(early.change().orElseThrow()).contains("no old token");
        assertThat(next(early.ring(), OLD, silent(REVOKE), LATER).change()).isEmpty();
    }

    @Test
    void aBadCredentialChangesNothing() {
        for (String bad : List.of("", "short", "with spaces in the middle", "two-lines-of-text\nrevision 3")) {
            assertThat(next(ring(OLD), bad, TokenHolders.NONE, LATER).ring()).isEqualTo(ring(OLD));
        }
    }

    @Test
    void theRingIsBoundedAndSurvivesItsSecret() {
        TokenRing ring = ring(OLD).fulfilling(REVOKE);
        for (int edit = 0; edit < 2 * TokenRing.MAX_TOKENS; edit++) {
            ring = next(ring, NEW + edit, silent(REVOKE), NOW).ring();
        }

        assertThat(ring.tokens()).hasSize(TokenRing.MAX_TOKENS).startsWith(OLD);
        assertThat(TokenRing.read(ring.data().get(TokenRing.KEY), ring.annotations()))
                .contains(ring);
        assertThat(ring.toString()).doesNotContain(OLD);
    }

    private static TokenRotation next(TokenRing ring, String credential, TokenHolders holders, Instant now) {
        return TokenRotation.next(Optional.of(ring), credential, holders, now).orElseThrow();
    }

    private static TokenRing ring(String... tokens) {
        return new TokenRing(List.of(tokens), NOW.getEpochSecond(), Optional.empty());
    }

    private static Set<Integer> positions(TokenRing ring) {
        return Set.copyOf(
                ring.tokens().stream().skip(1).map(ring.tokens()::indexOf).toList());
    }

    private static AgentSecurity.Ring report(TokenRing ring, Set<Integer> used, Set<Integer> unused) {
        return new AgentSecurity.Ring(ring.revision(), false, used, unused);
    }

    private static TokenHolders silent(Optional<String> revocation) {
        return new TokenHolders(Map.of(), Set.of("a"), false, List.of(), revocation);
    }

    private static TokenHolders using(TokenRing ring, Optional<String> revocation) {
        var reports = Map.of("a", report(ring, Set.of(1), Set.of()), "b", report(ring, Set.of(), Set.of(1)));
        return new TokenHolders(reports, Set.of(), false, List.of(), revocation);
    }
}
