package io.ringrift.agent.http.connections;

import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;

/**
 * Puts a handler before the TLS handler of each connection, whichever provider the wrapped context has. Vert.x reports
 * a connection only after its handshake, so the creation of the TLS handler is the only earlier hook.
 */
final class BeforeTls extends DelegatingSslContext {
    private final Supplier<ChannelHandler> handlers;

    BeforeTls(SslContext context, Supplier<ChannelHandler> handlers) {
        super(context);
        this.handlers = handlers;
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
}
