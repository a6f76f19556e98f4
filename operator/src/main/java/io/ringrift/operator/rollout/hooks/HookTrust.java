package io.ringrift.operator.rollout.hooks;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.TrustManagerFactory;

/**
 * The CAs that https hooks may chain to: the public ones and the administrator's. The image switches Java's default
 * trust store off, so that no other connection trusts public CAs; it is therefore read here by its path.
 *
 * @param problem why the administrator's CAs are not among them, for a sentence; empty if they are, or none were given
 */
record HookTrust(TrustManagerFactory managers, Optional<String> problem) {
    private static final System.Logger LOG = System.getLogger(HookTrust.class.getName());

    /** @param privateCas certificates in PEM; if they cannot be read, the public CAs are still trusted */
    static HookTrust load(Optional<String> privateCas) {
        try {
            KeyStore store = publicCas();
            Optional<String> problem = Optional.empty();
            try {
                for (Certificate ca : privateCas.isPresent() ? parse(privateCas.get()) : List.<Certificate>of()) {
                    store.setCertificateEntry("private-" + store.size(), ca);
                }
            } catch (CertificateException unreadable) {
                problem = Optional.of("the chart's hooks.ca (RINGRIFT_HOOK_CA) is ignored, because it is not a list of"
                        + " certificates in PEM; set it with --set-file hooks.ca=ca.crt");
                LOG.log(System.Logger.Level.WARNING, problem.get());
            }
            var managers = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
            managers.init(store);
            return new HookTrust(managers, problem);
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException("every Java can keep certificates in memory", e);
        }
    }

    private static KeyStore publicCas() throws GeneralSecurityException, IOException {
        Path file = Path.of(System.getProperty("java.home"), "lib", "security", "cacerts");
        try {
            return KeyStore.getInstance(file.toFile(), (char[]) null);
        } catch (IOException | IllegalArgumentException unreadable) {
            LOG.log(System.Logger.Level.WARNING, "Hooks trust no public CA: {0} cannot be read.", file);
            KeyStore empty = KeyStore.getInstance(KeyStore.getDefaultType());
            empty.load(null, null);
            return empty;
        }
    }

    private static Collection<? extends Certificate> parse(String pem) throws CertificateException {
        Collection<? extends Certificate> certificates = CertificateFactory.getInstance("X.509")
                .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.UTF_8)));
        if (certificates.isEmpty()) {
            throw new CertificateException("no certificate");
        }
        return certificates;
    }
}
