package io.ringrift.operator.secrets;

import static io.ringrift.operator.model.Clusters.model;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Obstacle;
import io.ringrift.operator.secrets.pki.GossipRing;
import io.ringrift.operator.secrets.pki.GossipRing.Occasion;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class ClusterSecretsTest {

    private static final Instant NOW = Instant.parse("2026-11-22T12:00:00Z");

    private final KnownCertificates known = new KnownCertificates();
    private final SecureRandom random = new SecureRandom();
    private final ClusterModel model = model("");

    @Test
    void makesWhatIsMissing() {
        ClusterSecrets made = decide(model, Map.of());

        assertThat(made.changes()).hasSize(4);
        assertThat(made.problems()).isEmpty();
        assertThat(made.renewAt()).isPresent();
        assertThat(stored(made))
                .containsOnlyKeys("demo-credential", "demo-token-ring", "demo-gossip", "demo-ca", "demo-tls");
        assertThat(stored(made).get("demo-tls").getType()).isEqualTo("kubernetes.io/tls");
        assertThat(stored(made).get("demo-gossip").getData().get("keys"))
                .isEqualTo(base64(made.gossip().orElseThrow().text()));
    }

    @Test
    void keepsWhatIsStored() {
        ClusterSecrets made = decide(model, Map.of());

        ClusterSecrets again = ClusterSecrets.decide(
                model, stored(made), Occasion.NONE, TokenHolders.NONE, known, NOW.plus(Duration.ofDays(100)), random);

        assertThat(again.changes()).isEmpty();
        assertThat(again.secrets(model)).isEqualTo(made.secrets(model));
    }

    @Test
    void certificatesThatWereFoundGoodAreCheckedAgainWhenTheyChangeOrAreDue() {
        ClusterSecrets made = decide(model, Map.of());
        Map<String, Secret> stored = stored(made);
        assertThat(decide(model, stored).changes()).isEmpty();
        assertThat(decide(model, stored)).isEqualTo(decide(model, stored));

        Map<String, Secret> other = new HashMap<>(stored);
        other.put("demo-tls", stored(decide(model, Map.of())).get("demo-tls"));
        assertThat(decide(model, other).changes()).singleElement().asString().contains("authority");

        Instant due = made.renewAt().orElseThrow();
        assertThat(ClusterSecrets.decide(
                                model, stored, Occasion.NONE, TokenHolders.NONE, known, due.minusMillis(1), random)
                        .changes())
                .isEmpty();
        assertThat(ClusterSecrets.decide(model, stored, Occasion.NONE, TokenHolders.NONE, known, due, random)
                        .changes())
                .hasSize(1);
    }

    @Test
    void renewsCertificatesAndNothingElseWhenTheyAreDue() {
        ClusterSecrets made = decide(model, Map.of());

        ClusterSecrets renewed = ClusterSecrets.decide(
                model,
                stored(made),
                Occasion.NONE,
                TokenHolders.NONE,
                known,
                made.renewAt().orElseThrow(),
                random);

        assertThat(renewed.changes()).hasSize(1);
        assertThat(renewed.token()).isEqualTo(made.token());
        assertThat(renewed.gossip()).isEqualTo(made.gossip());
        assertThat(renewed.authority()).isEqualTo(made.authority());
        assertThat(renewed.agents()).isNotEqualTo(made.agents());
    }

    @Test
    void makesNothingThatIsSwitchedOff() {
        ClusterModel plain = model("{stage: 0, security: {tls: false, gossipEncryption: false}}");

        ClusterSecrets made = decide(plain, Map.of());

        assertThat(stored(made)).containsOnlyKeys("demo-credential", "demo-token-ring");
        assertThat(made.renewAt()).isEmpty();
    }

    @Test
    void aKeyringOfSeveralLinesIsKeptAsItIs() {
        String ring = base64("0".repeat(32)) + "\n\n" + base64("1".repeat(32)) + "\n";

        ClusterSecrets kept = decide(model, Map.of("demo-gossip", secret("keys", ring)));

        assertThat(kept.gossip().orElseThrow().text()).isEqualTo(ring);
        assertThat(kept.problems()).isEmpty();
    }

    @Test
    void aGossipKeyIsReplacedStepByStepWhateverOperatorTakesThem() {
        ClusterSecrets made = decide(model, Map.of());
        Occasion asked = new Occasion(Optional.of("leaked"), true);
        Map<String, Secret> stored = stored(made);
        Instant now = NOW;
        for (int keys : List.of(2, 2, 1, 1)) {
            ClusterSecrets next = ClusterSecrets.decide(model, stored, asked, TokenHolders.NONE, known, now, random);
            assertThat(next.gossip().orElseThrow().text().lines()).hasSize(keys);
            assertThat(next.token()).isEqualTo(made.token());
            stored = stored(next);
            now = now.plus(GossipRing.SPREADING);
        }
        assertThat(stored.get("demo-gossip").getData())
                .isNotEqualTo(stored(made).get("demo-gossip").getData());
    }

    @Test
    void saysWhatIsWrongWithAStoredSecretAndLeavesItAlone() {
        ClusterSecrets kept = decide(
                model,
                Map.of(
                        "demo-credential", secret("token", "too-short"),
                        "demo-gossip", secret("keys", base64("0".repeat(32)) + "\nrubbish!"),
                        "demo-ca", secret("ca.crt", "rubbish")));

        assertThat(kept.token()).isEqualTo("too-short");
        assertThat(kept.gossip().orElseThrow().text()).endsWith("rubbish!");
        assertThat(kept.problems())
                .hasSize(3)
                .anySatisfy(problem -> assertThat(problem).contains("demo-credential", "9 characters", "16"))
                .anySatisfy(problem -> assertThat(problem).contains("demo-gossip", "line 2"))
                .anySatisfy(problem -> assertThat(problem).contains("demo-ca", "ca.key is missing"));
        assertThat(String.join(" ", kept.problems())).doesNotContain("too-short", "rubbish");
        assertThat(stored(kept)).doesNotContainKeys("demo-ca", "demo-tls");
    }

    @Test
    void anEmptyCredentialIsMadeAnew() {
        ClusterSecrets made = decide(model, Map.of("demo-credential", secret("token", " \n")));

        assertThat(made.token()).hasSize(43);
        assertThat(made.changes()).anySatisfy(change -> assertThat(change).contains("demo-credential"));
    }

    @Test
    void whatAUserHasPutThereIsUsedAndNotTakenOver() {
        String keys = base64("0".repeat(32));
        Map<String, String> authority = decide(model, Map.of()).authority();

        ClusterSecrets used = decide(
                model,
                Map.of(
                        "demo-credential", users(Map.of("token", "a-token-of-my-own")),
                        "demo-gossip", users(Map.of("keys", keys)),
                        "demo-ca", users(authority)));

        assertThat(used.token()).isEqualTo("a-token-of-my-own");
        assertThat(used.gossip().orElseThrow().text()).isEqualTo(keys);
        assertThat(used.authority()).isEqualTo(authority);
        assertThat(stored(used)).containsOnlyKeys("demo-token-ring", "demo-tls");
        assertThat(used.obstacles()).isEmpty();
        assertThat(used.corrections()).isEmpty();
    }

    @Test
    void aLineBreakBehindTheCredentialGoesAndNothingElseOfAUsersSecret() {
        Secret given = users(Map.of("token", "db154ff348fee242d4b42a4675020cb1\n", "other", "x"));
        ClusterSecrets used = decide(model, Map.of("demo-credential", given));

        assertThat(used.token()).isEqualTo("db154ff348fee242d4b42a4675020cb1");
        assertThat(used.corrections()).singleElement().satisfies(correction -> {
            assertThat(correction.getMetadata().getResourceVersion()).isEqualTo("7");
            assertThat(correction.getData()).isEqualTo(Map.of("token", base64("db154ff348fee242d4b42a4675020cb1")));
        });
        assertThat(used.changes()).anyMatch(change -> change.contains("white space around token"));

        ClusterSecrets unchangeable = decide(
                model,
                Map.of(
                        "demo-credential",
                        new SecretBuilder(given).withImmutable(true).build()));
        assertThat(unchangeable.corrections()).isEmpty();
        assertThat(unchangeable.problems()).singleElement().asString().contains("remove it");

        ClusterSecrets ours = decide(model, Map.of("demo-credential", secret("token", "db154ff348fee242\n")));
        assertThat(stored(ours).get("demo-credential").getData()).containsEntry("token", base64("db154ff348fee242"));
    }

    @Test
    void somebodyElsesSecretThatTheClusterCannotUseIsInTheWay() {
        ClusterSecrets blocked = decide(
                model,
                Map.of(
                        "demo-credential", users(Map.of("password", "x")),
                        "demo-tls", users(Map.of("tls.crt", "of a shop", "tls.key", "of a shop"))));

        assertThat(blocked.obstacles())
                .extracting(Obstacle::sentence)
                .containsExactly(
                        "Secret demo-credential was not created by RingRift and has no key token",
                        "Secret demo-tls was not created by RingRift");
        assertThat(stored(blocked)).doesNotContainKeys("demo-credential", "demo-tls");
    }

    /** As after `kubectl replace --force`. */
    @Test
    void whatAnEarlierClusterOfTheNameHadIsNotBuiltUpon() {
        Secret former = new SecretBuilder(secret("token", "the-former-clusters"))
                .editMetadata()
                .editFirstOwnerReference()
                .withUid("another")
                .endOwnerReference()
                .endMetadata()
                .build();
        ClusterSecrets waiting = decide(model, Map.of("demo-credential", former));

        assertThat(waiting.token()).isEmpty();
        assertThat(waiting.obstacles())
                .singleElement()
                .satisfies(obstacle -> assertThat(obstacle.sentence())
                        .contains("belongs to an earlier RingRiftCluster of the same name"));
    }

    @Test
    void noStringFormShowsASecret() {
        ClusterSecrets made = decide(model, Map.of());

        assertThat(made.toString())
                .doesNotContain(made.token(), made.gossip().orElseThrow().text(), "PRIVATE");
    }

    private ClusterSecrets decide(ClusterModel of, Map<String, Secret> stored) {
        return ClusterSecrets.decide(of, stored, Occasion.NONE, TokenHolders.NONE, known, NOW, random);
    }

    private Map<String, Secret> stored(ClusterSecrets secrets) {
        return new HashMap<>(secrets.secrets(model).stream()
                .map(Secret.class::cast)
                .collect(Collectors.toMap(ClusterSecretsTest::name, Function.identity())));
    }

    private static String name(HasMetadata object) {
        return object.getMetadata().getName();
    }

    /** One that the operator made. */
    private Secret secret(String key, String text) {
        return new SecretBuilder()
                .withMetadata(model.metadata("any"))
                .withData(Map.of(key, base64(text)))
                .build();
    }

    /** One that a user has put there. */
    private static Secret users(Map<String, String> text) {
        return new SecretBuilder()
                .withNewMetadata()
                .withResourceVersion("7")
                .endMetadata()
                .withData(ClusterSecrets.encoded(text))
                .build();
    }

    private static String base64(String text) {
        return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }
}
