package io.ringrift.agent.http.connections;

import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.util.ReferenceCountUtil;
import io.vertx.core.http.HttpConnection;
import io.vertx.core.net.impl.ConnectionBase;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Supplier;

/**
 * Limits TLS handshakes, which are the expensive part of a connection. It holds back the first bytes of each connection
 * until {@link HandshakeQueue} admits it. On the server's event loop only.
 */
public final class HandshakeGate {
    private final HandshakeQueue<Connection> queue;
    private final Supplier<Duration> clock;

    public HandshakeGate(RateLimit limit, Supplier<Duration> clock) {
        this.queue = new HandshakeQueue<>(limit);
        this.clock = clock;
    }

    /** Returns the handler for one new connection. It belongs before the TLS handler. */
    ChannelHandler newHandler() {
        return new Connection();
    }

    /**
     * To be called for each request. Only a connection's first one counts.
     *
     * @param refund whether the handshake is to cost nothing
     */
    public void requested(HttpConnection connection, boolean refund) {
        ChannelPipeline pipeline =
                ((ConnectionBase) connection).channelHandlerContext().pipeline();
        Connection first = pipeline.get(Connection.class);
        if (first != null) {
            queue.settle(first, refund);
            pipeline.remove(first);
        }
    }

    /** To be called about once a second, because time makes room too. */
    public void decide() {
        HandshakeQueue.Decisions<Connection> decisions = queue.decide(clock.get());
        decisions.close().forEach(Connection::close);
        decisions.admit().forEach(Connection::admit);
    }

    private final class Connection extends ChannelInboundHandlerAdapter {
        private final Queue<Object> held = new ArrayDeque<>(1);
        private ChannelHandlerContext context;
        private boolean admitted;

        @Override
        public void handlerAdded(ChannelHandlerContext added) {
            context = added;
            queue.opened(this).ifPresent(Connection::close);
        }

        @Override
        public void channelRead(ChannelHandlerContext unused, Object bytes) {
            if (admitted) {
                context.fireChannelRead(bytes);
                return;
            }
            held.add(bytes);
            context.channel().config().setAutoRead(false);
            InetSocketAddress remote = (InetSocketAddress) context.channel().remoteAddress();
            queue.sentFirstBytes(this, remote.getAddress().getHostAddress());
            decide();
        }

        /** The TLS handler would ask for more bytes. */
        @Override
        public void channelReadComplete(ChannelHandlerContext unused) {
            if (admitted) {
                context.fireChannelReadComplete();
            }
        }

        /** Netty also calls this once the connection is closed. */
        @Override
        public void handlerRemoved(ChannelHandlerContext unused) {
            held.forEach(ReferenceCountUtil::release);
            held.clear();
            queue.settle(this, false);
            decide();
        }

        void admit() {
            admitted = true;
            context.channel().config().setAutoRead(true);
            while (!held.isEmpty()) {
                context.fireChannelRead(held.remove());
            }
            context.fireChannelReadComplete();
        }

        /** Starting here skips the TLS handler's close_notify. */
        void close() {
            var _ = context.close();
        }
    }
}
