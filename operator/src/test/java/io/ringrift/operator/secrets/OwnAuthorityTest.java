package io.ringrift.operator.secrets;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.SecretBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.secrets.pki.GossipRing.Occasion;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.security.cert.CertPathValidator;
import java.security.cert.CertificateFactory;
import java.security.cert.PKIXParameters;
import java.security.cert.TrustAnchor;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A user's certificate authority, as OpenSSL and cert-manager write it. */
class OwnAuthorityTest {
    private static final String EC = "ecparam -genkey -name prime256v1";

    private final ClusterModel model = Clusters.model("");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({
        "genrsa -traditional 2048, BEGIN RSA PRIVATE KEY",
        "genpkey -algorithm RSA, BEGIN PRIVATE KEY",
        "ecparam -genkey -name prime256v1, BEGIN EC PARAMETERS",
        "ecparam -genkey -noout -name secp384r1, BEGIN EC PRIVATE KEY",
        "genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-521, BEGIN PRIVATE KEY"
    })
    void signsWithEveryUsualKey(String generate, String format) throws Exception {
        String key = key("ca", generate);
        assertThat(key).contains(format);

        assertWorks(Map.of("ca.crt", certificate("ca", ""), "ca.key", key));
    }

    /** Its key identifier is not the hash that the operator would compute. */
    @Test
    void takesCertManagersLayoutAndTrustsOnlyTheIntermediate() throws Exception {
        key("root", EC);
        String root = certificate("root", "");
        String key = key("ca", EC);
        String intermediate =
                certificate("ca", " -CA root.crt -CAkey root.key -addext subjectKeyIdentifier=01:02:03:04");

        ClusterSecrets made = assertWorks(Map.of("tls.crt", intermediate + root, "tls.key", key, "ca.crt", root));

        assertThat(parse(made.agents().get("ca.crt"))).containsExactlyElementsOf(parse(intermediate));
    }

    @Test
    void saysWhatItNeeds() throws Exception {
        key("ca", EC);
        String certificate = certificate("ca", "");
        Map<String, String> problems = Map.of(
                key("other", "genrsa 2048"), "does not match the private key",
                key("locked", "genrsa -traditional -aes128 -passout pass:secret 2048"), "not encrypted",
                key("edwards", "genpkey -algorithm ed25519"), "RSA or EC");

        problems.forEach((key, problem) -> assertThat(
                        decide(Map.of("demo-ca", users(Map.of("ca.crt", certificate, "ca.key", key))))
                                .problems())
                .singleElement()
                .asString()
                .contains("demo-ca", problem));
    }

    private ClusterSecrets assertWorks(Map<String, String> authority) throws Exception {
        Map<String, Secret> stored = new HashMap<>(Map.of("demo-ca", users(authority)));
        ClusterSecrets made = decide(stored);
        assertThat(made.problems()).isEmpty();
        assertThat(made.obstacles()).isEmpty();
        assertThat(made.secrets(model))
                .noneMatch(secret -> secret.getMetadata().getName().equals("demo-ca"));

        Files.writeString(directory.resolve("agent.crt"), made.agents().get("tls.crt"));
        Files.writeString(directory.resolve("trusted.crt"), made.agents().get("ca.crt"));
        assertThat(openssl("verify -partial_chain -CAfile trusted.crt agent.crt"))
                .contains("OK");
        var trust = new PKIXParameters(
                Set.of(new TrustAnchor(parse(made.agents().get("ca.crt")).getFirst(), null)));
        trust.setRevocationEnabled(false);
        CertPathValidator.getInstance("PKIX")
                .validate(
                        CertificateFactory.getInstance("X.509")
                                .generateCertPath(parse(made.agents().get("tls.crt"))),
                        trust);

        made.secrets(model).forEach(secret -> stored.put(secret.getMetadata().getName(), (Secret) secret));
        assertThat(decide(stored).changes()).isEmpty();
        return made;
    }

    private ClusterSecrets decide(Map<String, Secret> stored) {
        return ClusterSecrets.decide(
                model,
                stored,
                Occasion.NONE,
                TokenHolders.NONE,
                new KnownCertificates(),
                Instant.now(),
                new SecureRandom());
    }

    private static Secret users(Map<String, String> text) {
        return new SecretBuilder()
                .withNewMetadata()
                .endMetadata()
                .withData(ClusterSecrets.encoded(text))
                .build();
    }

    private static List<X509Certificate> parse(String pem) throws GeneralSecurityException {
        return CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)))
                .stream()
                .map(X509Certificate.class::cast)
                .toList();
    }

    private String key(String name, String generate) throws IOException, InterruptedException {
        return saved(name + ".key", openssl(generate));
    }

    private String certificate(String name, String options) throws IOException, InterruptedException {
        String command = "req -x509 -days 90 -key %s.key -subj /CN=%s -addext basicConstraints=critical,CA:TRUE"
                .formatted(name, name);
        return saved(name + ".crt", openssl(command + options));
    }

    private String saved(String file, String text) throws IOException {
        Files.writeString(directory.resolve(file), text);
        return text;
    }

    private String openssl(String arguments) throws IOException, InterruptedException {
        Path errors = directory.resolve("errors");
        Process process = new ProcessBuilder(("openssl " + arguments).split(" "))
                .directory(directory.toFile())
                .redirectError(errors.toFile())
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
        assertThat(process.waitFor())
                .as(() -> arguments + ": " + contentOf(errors.toFile()))
                .isZero();
        return output;
    }
}
