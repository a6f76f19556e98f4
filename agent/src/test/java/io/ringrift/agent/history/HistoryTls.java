package io.ringrift.agent.history;

import io.ringrift.agent.process.AgentProcess;
import io.ringrift.agent.security.Certificates;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** Gives the agents of a history certificates, so that they use TLS with each other and with their clients. */
final class HistoryTls {
    private HistoryTls() {}

    static void enable(List<AgentProcess> agents) throws IOException, GeneralSecurityException {
        Certificates certificates = new Certificates().authority("ca");
        for (AgentProcess agent : agents) {
            Path directory = agent.directory().resolve("tls");
            certificates.address(agent.nodeId(), agent.host()).issue("ca", agent.nodeId(), "EC", directory);
            // There is no connect timeout: one that fires as a handshake ends could hide a request that was sent.
            agent.configure(Map.of("RINGRIFT_TLS_DIR", directory.toString()))
                    .askOverTls(HttpClient.newBuilder()
                            .version(HttpClient.Version.HTTP_1_1)
                            .sslContext(trusting(directory.resolve("ca.crt")))
                            .build());
        }
    }

    private static SSLContext trusting(Path authority) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        try (InputStream pem = Files.newInputStream(authority)) {
            store.setCertificateEntry(
                    "ca", CertificateFactory.getInstance("X.509").generateCertificate(pem));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
