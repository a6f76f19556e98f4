package io.ringrift.operator.agents;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts an agent if its certificate chains to the authority of its own cluster, and to no other. Which that is stands in the last label of the name that
 * the agent is called by: so one TLS context serves all clusters, where one for each would cost more than everything else that is known of a cluster.
 * Safe for use by several threads.
 */
final class ClusterTrust extends X509ExtendedTrustManager {
    private final Map<String, Authority> authorities = new ConcurrentHashMap<>();

    /**
     * Certificates are read when they are needed: those of a thousand clusters would fill megabytes.
     *
     * @param known digest of a certificate that was found to chain to it, which all agents of a cluster have: to check that again takes longer than the
     *     rest of a handshake; empty: none yet
     */
    private record Authority(String pem, String known) {}

    private final AtomicLong next = new AtomicLong();

    /** @return the label under which agents with certificates of this authority are called; never given away again */
    String trust(String authorityPem) {
        String label = "ca" + next.incrementAndGet();
        authorities.put(label, new Authority(authorityPem, ""));
        return label;
    }

    void forget(String label) {
        authorities.remove(label);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        String host = engine.getPeerHost();
        String label = host.substring(host.lastIndexOf('.') + 1);
        Authority authority = authorities.get(label);
        if (authority == null) {
            throw new CertificateException("the cluster is no longer managed");
        }
        String shown = digest(chain[0]);
        if (authority.known().equals(shown)) {
            chain[0].checkValidity();
            return;
        }
        of(authority.pem()).checkServerTrusted(chain, authType, engine);
        authorities.replace(label, authority, new Authority(authority.pem(), shown));
    }

    private static String digest(X509Certificate certificate) throws CertificateException {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-256").digest(certificate.getEncoded()));
        } catch (NoSuchAlgorithmException e) {
            throw new CertificateException(e);
        }
    }

    private static X509ExtendedTrustManager of(String pem) throws CertificateException {
        try {
            KeyStore authority = KeyStore.getInstance("PKCS12");
            authority.load(null, null);
            int entry = 0;
            for (var certificate : CertificateFactory.getInstance("X.509")
                    .generateCertificates(new ByteArrayInputStream(pem.getBytes(StandardCharsets.US_ASCII)))) {
                authority.setCertificateEntry("ca" + entry++, certificate);
            }
            TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
            factory.init(authority);
            return Stream.of(factory.getTrustManagers())
                    .filter(X509ExtendedTrustManager.class::isInstance)
                    .map(X509ExtendedTrustManager.class::cast)
                    .findFirst()
                    .orElseThrow();
        } catch (CertificateException e) {
            throw e;
        } catch (GeneralSecurityException | IOException e) {
            throw new CertificateException(e);
        }
    }

    // What follows is asked of servers, or without saying which agent it is.

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkServerTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("cannot determine the agent's cluster");
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        checkClientTrusted(chain, authType);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
        throw new CertificateException("This trust manager checks only server certificates.");
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return new X509Certificate[0];
    }
}
