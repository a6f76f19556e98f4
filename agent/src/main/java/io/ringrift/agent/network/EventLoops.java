package io.ringrift.agent.network;

import io.netty.channel.EventLoop;
import io.vertx.core.ThreadingModel;
import io.vertx.core.Vertx;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.internal.VertxInternal;
import java.util.List;
import java.util.stream.StreamSupport;

/**
 * An event loop each for the cores, SWIM and the REST API, so that gossip never waits for a request or a TLS handshake. Left to itself, Vert.x deals its
 * loops out in turn, to every HTTP client too, and two of these end up on the same one.
 */
public record EventLoops(ContextInternal cores, ContextInternal swim, ContextInternal rest) {
    /** How many loops Vert.x has to have. */
    public static final int COUNT = 3;

    /** The cores get the caller's. */
    public static EventLoops of(Vertx vertx) {
        VertxInternal internal = (VertxInternal) vertx;
        ContextInternal cores = internal.getOrCreateContext();
        List<ContextInternal> others = StreamSupport.stream(
                        internal.eventLoopGroup().spliterator(), false)
                .map(EventLoop.class::cast)
                .filter(loop -> !loop.equals(cores.nettyEventLoop()))
                .map(loop -> internal.contextBuilder()
                        .withThreadingModel(ThreadingModel.EVENT_LOOP)
                        .withEventLoop(loop)
                        .build())
                .toList();
        return new EventLoops(cores, others.get(0), others.get(1));
    }
}
