package io.ringrift.agent.http.connections;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.util.concurrent.TimeUnit;

/**
 * Lets a TLS client close first after the last answer. If both sides say goodbye at once, the client closes with ours unread, which resets the connection. Linux'
 * connection tracking does not believe such a reset, and keeps the entry for five minutes: a later connection to a Service from the same port is then led to
 * this pod, also when it is gone. On the connection's event loop only.
 */
public final class LingeringClose extends ChannelDuplexHandler {
    /** A client that reads until the connection ends, whatever the answer's length says, waits this long. */
    public static final long MILLIS = 100;

    private boolean closing;

    /** To be called before the last answer is sent. Does nothing without TLS, where nothing follows an answer. */
    public static void of(HttpConnection connection) {
        ChannelPipeline pipeline =
                ((ConnectionBase) connection).channelHandlerContext().pipeline();
        ChannelHandlerContext tls = pipeline.context(SslHandler.class);
        if (tls != null && pipeline.get(LingeringClose.class) == null) {
            pipeline.addAfter(tls.name(), null, new LingeringClose());
        }
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise closed) {
        closing = true;
        context.flush();
        Runnable close = () -> {
            var _ = context.close(closed);
        };
        var _ = context.executor().schedule(close, MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object bytes) {
        if (closing) {
            ReferenceCountUtil.release(bytes);
        } else {
            context.fireChannelRead(bytes);
        }
    }
}
