package io.ringrift.client;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;
import javax.net.ssl.X509TrustManager;

/** Makes a TLS context that trusts only the CA that the environment names. */
final class Trust {
    private static final String CA_FILE = "RINGRIFT_CA_FILE";
    private static final String CA_DATA = "RINGRIFT_CA_DATA";
    private static final String SERVER_NAME = "RINGRIFT_TLS_SERVER_NAME";
    private static final int DNS_NAME = 2;

    private Trust() {}

    /** Empty if the JVM's defaults apply. */
    static Optional<SSLContext> of(Map<String, String> environment) {
        Optional<String> file = Settings.variable(environment, CA_FILE);
        Optional<String> data = Settings.variable(environment, CA_DATA);
        Optional<String> name = Settings.variable(environment, SERVER_NAME);
        if (file.isEmpty() && data.isEmpty() && name.isEmpty()) {
            return Optional.empty();
        }
        try {
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            if (file.isPresent()) {
                factory.init(store(Files.readAllBytes(Path.of(file.get()))));
            } else {
                factory.init(data.isPresent() ? store(Base64.getMimeDecoder().decode(data.get())) : null);
            }
            X509TrustManager chains = (X509TrustManager) factory.getTrustManagers()[0];
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(
                    null, new TrustManager[] {name.isPresent() ? new NamedServer(chains, name.get()) : chains}, null);
            return Optional.of(context);
        } catch (IOException | GeneralSecurityException | IllegalArgumentException unusable) {
            throw new ConfigurationException(
                    file.map(path -> CA_FILE + "=" + path).orElse(CA_DATA) + " cannot be used (" + unusable
                            + "); expected a PEM file with the certificate of a CA"
                            + (file.isEmpty() ? ", in base64" : ""),
                    unusable);
        }
    }

    private static KeyStore store(byte[] pem) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        for (Certificate authority :
                CertificateFactory.getInstance("X.509").generateCertificates(new ByteArrayInputStream(pem))) {
            store.setCertificateEntry("ca-" + store.size(), authority);
        }
        if (store.size() == 0) {
            throw new CertificateException("it has no certificate");
        }
        return store;
    }

    /** Requires a given name in the certificate. Java's HTTP client can only check the host of the address. */
    private static final class NamedServer extends X509ExtendedTrustManager {
        private final X509TrustManager chains;
        private final String name;

        NamedServer(X509TrustManager chains, String name) {
            this.chains = chains;
            this.name = name;
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
            chains.checkServerTrusted(chain, type);
            Collection<List<?>> names = chain[0].getSubjectAlternativeNames();
            if (names == null || !names.contains(List.of(DNS_NAME, name))) {
                throw new CertificateException("The certificate is not for " + SERVER_NAME + "=" + name);
            }
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkServerTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
            throw new CertificateException("This context is only for clients");
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
                throws CertificateException {
            checkClientTrusted(chain, type);
        }

        @Override
        public X509Certificate[] getAcceptedIssuers() {
            return chains.getAcceptedIssuers();
        }
    }
}
