package io.ringrift.agent.http.connections;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import io.vertx.core.net.SSLEngineOptions;
import io.vertx.core.spi.tls.SslContextFactory;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * Puts a handler before the TLS handler of each connection, whichever provider the wrapped context has. Vert.x reports
 * a connection only after its handshake, so the creation of the TLS handler is the only earlier hook.
 */
final class BeforeTls extends DelegatingSslContext {
    private static final int MAX_SESSIONS = 256;

    private final Supplier<ChannelHandler> handlers;

    private BeforeTls(SslContext context, Supplier<ChannelHandler> handlers) {
        super(context);
        this.handlers = handlers;
    }

    /** A named subclass would make annotation processors look for Vert.x's code generator, which is not there. */
    static SSLEngineOptions engine(Supplier<ChannelHandler> handlers) {
        return new SSLEngineOptions() {
            @Override
            public SSLEngineOptions copy() {
                return engine(handlers);
            }

            @Override
            public SslContextFactory sslContextFactory() {
                return new Factory(handlers);
            }
        };
    }

    @Override
    protected void initEngine(SSLEngine engine) {}

    /** Vert.x calls this variant for TCP connections. */
    @Override
    protected SslHandler newHandler(
            ByteBufAllocator allocator, String host, int port, boolean startTls, Executor executor) {
        return newHandler(allocator, startTls, executor);
    }

    @Override
    protected SslHandler newHandler(ByteBufAllocator allocator, boolean startTls, Executor executor) {
        return new SslHandler(newEngine(allocator), startTls, executor) {
            @Override
            public void handlerAdded(ChannelHandlerContext context) throws Exception {
                super.handlerAdded(context);
                context.pipeline().addBefore(context.name(), null, handlers.get());
            }
        };
    }

    private static final class Factory implements SslContextFactory {
        private final Supplier<ChannelHandler> handlers;
        private KeyManagerFactory keys;
        private Set<String> protocols;

        Factory(Supplier<ChannelHandler> handlers) {
            this.handlers = handlers;
        }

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
            return new BeforeTls(
                    SslContextBuilder.forServer(keys)
                            .sslProvider(SslProvider.JDK)
                            .protocols(protocols)
                            .sessionCacheSize(MAX_SESSIONS)
                            .build(),
                    handlers);
        }
    }
}
