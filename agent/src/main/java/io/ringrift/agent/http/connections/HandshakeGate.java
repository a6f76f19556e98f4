package io.ringrift.agent.http.connections;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import java.net.InetSocketAddress;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Closes unwanted connections before their TLS handshake, which is the expensive part. Vert.x reports a connection
 * only after the handshake, so this hooks into the making of its TLS handler.
 */
public final class HandshakeGate {
    private static final int MAX_SESSIONS = 256;

    private final Predicate<String> admits;

    /** @param admits is asked with the address of each new connection, on the server's event loop */
    public HandshakeGate(Predicate<String> admits) {
        this.admits = admits;
    }

    /** A named subclass would make annotation processors look for Vert.x's code generator, which is not there. */
    SSLEngineOptions engine() {
        return new SSLEngineOptions() {
            @Override
            public SSLEngineOptions copy() {
                return engine();
            }

            @Override
            public SslContextFactory sslContextFactory() {
                return new Factory();
            }
        };
    }

    private final class Factory implements SslContextFactory {
        private KeyManagerFactory keys;
        private Set<String> protocols;

        @Override
        public SslContextFactory keyMananagerFactory(KeyManagerFactory given) {
            keys = given;
            return this;
        }

        @Override
        public SslContextFactory enabledProtocols(Set<String> given) {
            protocols = given;
            return this;
        }

        @Override
        public SslContext create() throws SSLException {
            return new GatedContext(SslContextBuilder.forServer(keys)
                    .sslProvider(SslProvider.JDK)
                    .protocols(protocols)
                    .sessionCacheSize(MAX_SESSIONS)
                    .build());
        }
    }

    private final class GatedContext extends DelegatingSslContext {
        GatedContext(SslContext context) {
            super(context);
        }

        @Override
        protected void initEngine(SSLEngine engine) {}

        @Override
        protected SslHandler newHandler(ByteBufAllocator allocator, boolean startTls, Executor executor) {
            return new SslHandler(newEngine(allocator), startTls, executor) {
                @Override
                public void handlerAdded(ChannelHandlerContext context) throws Exception {
                    super.handlerAdded(context);
                    if (!(context.channel().remoteAddress() instanceof InetSocketAddress remote
                            && admits.test(remote.getAddress().getHostAddress()))) {
                        // Starting here skips this handler's own goodbye.
                        var _ = context.close();
                    }
                }
            };
        }
    }
}
