package io.ringrift.agent.security;

import io.netty.handler.ssl.OpenSsl;
import io.netty.handler.ssl.OpenSslCachingX509KeyManagerFactory;
import io.netty.handler.ssl.OpenSslContextOption;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import io.netty.handler.ssl.SupportedCipherSuiteFilter;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import java.security.PrivateKey;
import java.security.interfaces.ECKey;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLException;
import javax.net.ssl.TrustManagerFactory;

/**
 * Makes the agent's TLS contexts, with BoringSSL if possible. The agent runs with C1 alone, which has no CPU
 * instructions for AES-GCM, so Java's own TLS is many times slower. Certificates are checked by Java either way.
 */
public final class TlsContexts {
    private static final int SERVER_SESSIONS = 256;
    private static final int CLIENT_SESSIONS = 1_024;
    private static final int LARGEST_CURVE_BITS = 384;

    /** Netty's defaults would add suites without forward secrecy, which Java refuses. */
    private static final List<String> CIPHERS = List.of(
            "TLS_AES_128_GCM_SHA256",
            "TLS_AES_256_GCM_SHA384",
            "TLS_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA");

    private TlsContexts() {}

    /** Why an agent with this key cannot use BoringSSL; empty if it can. */
    static Optional<String> fallbackReason(PrivateKey key) {
        if (key instanceof ECKey curve && curve.getParams().getOrder().bitLength() > LARGEST_CURVE_BITS) {
            // The other agents are likely to have the same kind of key.
            return Optional.of("it does not accept signatures of P-521 keys such as tls.key");
        }
        return Optional.ofNullable(OpenSsl.unavailabilityCause()).map(TlsContexts::describe);
    }

    /** Netty tries several file names and attaches each failure. A linker's error says the most. */
    private static String describe(Throwable failure) {
        return Arrays.stream(failure.getSuppressed())
                .filter(attempt -> attempt.getCause() == null)
                .findFirst()
                .orElse(failure)
                .toString();
    }

    /** Completes a context for the agent that has this key. No context checks host names; see {@link TlsMaterial#client}. */
    public static SslContext build(SslContextBuilder builder, PrivateKey key) throws SSLException {
        return build(builder, fallbackReason(key).isEmpty());
    }

    private static SslContext build(SslContextBuilder builder, KeyManagerFactory keys) throws SSLException {
        return keys == null
                ? build(builder, OpenSsl.isAvailable())
                : build(builder, TlsMaterial.privateKey(keys).orElseThrow());
    }

    private static SslContext build(SslContextBuilder builder, boolean boringSsl) throws SSLException {
        return builder.sslProvider(boringSsl ? SslProvider.OPENSSL : SslProvider.JDK)
                .protocols(TlsMaterial.PROTOCOLS)
                .ciphers(CIPHERS, SupportedCipherSuiteFilter.INSTANCE)
                .endpointIdentificationAlgorithm(null)
                // Tasks would run on the same thread anyway, after a detour.
                .option(OpenSslContextOption.USE_TASKS, false)
                .build();
    }

    /**
     * For a Vert.x server with the options of {@link TlsMaterial#server}.
     *
     * @param wrapper is applied to the first context, and to that of each new certificate
     */
    public static SSLEngineOptions forServer(UnaryOperator<SslContext> wrapper) {
        return engine((keys, _) -> {
            // Without the cache, Netty encodes and parses the key for each handshake.
            SslContextBuilder builder = SslContextBuilder.forServer(new OpenSslCachingX509KeyManagerFactory(keys));
            return wrapper.apply(build(builder.sessionCacheSize(SERVER_SESSIONS), keys));
        });
    }

    /** For a Vert.x client with the options of {@link TlsMaterial#client}. It presents no certificate. */
    public static SSLEngineOptions forClient() {
        return engine((keys, trust) ->
                build(SslContextBuilder.forClient().trustManager(trust).sessionCacheSize(CLIENT_SESSIONS), keys));
    }

    private interface Recipe {
        SslContext build(KeyManagerFactory keys, TrustManagerFactory trust) throws SSLException;
    }

    /** A named subclass would make annotation processors look for Vert.x's code generator, which is not there. */
    private static SSLEngineOptions engine(Recipe recipe) {
        return new SSLEngineOptions() {
            @Override
            public SSLEngineOptions copy() {
                return engine(recipe);
            }

            @Override
            public SslContextFactory sslContextFactory() {
                return new Factory(recipe);
            }
        };
    }

    private static final class Factory implements SslContextFactory {
        private final Recipe recipe;
        private KeyManagerFactory keys;
        private TrustManagerFactory trust;

        Factory(Recipe recipe) {
            this.recipe = recipe;
        }

        @Override
        public SslContextFactory keyMananagerFactory(KeyManagerFactory given) {
            keys = given;
            return this;
        }

        @Override
        public SslContextFactory trustManagerFactory(TrustManagerFactory given) {
            trust = given;
            return this;
        }

        @Override
        public SslContext create() throws SSLException {
            return recipe.build(keys, trust);
        }
    }
}
