package io.ringrift.agent.network;

import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A port that is about to be listened on, tried before anything is opened that would have to be given back.
 *
 * @param host a literal address or a host name of this machine
 */
public record PortProbe(String host, int number) {
    private static final long PAUSE_MILLIS = 250;

    /** Why it cannot be had now, in the system's words; empty: it can. */
    public Optional<String> obstacle() {
        // A channel, whose classes Netty has loaded anyway.
        try (ServerSocketChannel attempt = ServerSocketChannel.open()) {
            attempt.bind(new InetSocketAddress(host, number));
            return Optional.empty();
        } catch (IOException | IllegalArgumentException taken) {
            return Optional.of(Optional.ofNullable(taken.getMessage()).orElseGet(taken::toString));
        }
    }

    /**
     * Waits until it can be had, and for so long at most; never fails.
     *
     * @param taken told why, once, where it cannot be had at once
     */
    public Future<Void> await(Vertx vertx, Duration most, Consumer<String> taken) {
        return vertx.executeBlocking(this::obstacle).compose(obstacle -> {
            obstacle.ifPresent(taken);
            return obstacle.isEmpty() || !most.isPositive()
                    ? Future.succeededFuture()
                    : pause(vertx).compose(over -> await(vertx, most.minusMillis(PAUSE_MILLIS), told -> {}));
        });
    }

    private static Future<Void> pause(Vertx vertx) {
        Promise<Void> over = Promise.promise();
        vertx.setTimer(PAUSE_MILLIS, fired -> over.complete());
        return over.future();
    }
}
