package io.ringrift.agent.network;

import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Asks the system's resolver, off the event loops: where name servers are silent it blocks for most of a minute. Vert.x's clients must therefore be
 * given addresses, never names. Thread-safe.
 */
public final class NameLookup {
    /** A few names that hang do not keep the others waiting. */
    private static final int THREADS = 4;

    private static final Executor ASKING = threads();

    private final Vertx vertx;
    private final Resolver resolver;
    private final Map<String, CompletableFuture<List<InetAddress>>> underWay = new ConcurrentHashMap<>();

    /** May block. */
    interface Resolver {
        InetAddress[] addresses(String name) throws UnknownHostException;
    }

    public NameLookup(Vertx vertx) {
        this(vertx, InetAddress::getAllByName);
    }

    NameLookup(Vertx vertx, Resolver resolver) {
        this.vertx = vertx;
        this.resolver = resolver;
    }

    /**
     * Completes on the caller's context, and at once for what is an address already. Callers that ask for one name at the same time share the question.
     *
     * @return never empty; fails with {@link UnknownHostException}
     */
    public Future<List<InetAddress>> addresses(String host) {
        return Future.fromCompletionStage(
                literal(host)
                        .map(address -> CompletableFuture.completedFuture(List.of(address)))
                        .orElseGet(() -> ask(host)),
                vertx.getOrCreateContext());
    }

    /** Empty where that is a name. */
    public static Optional<InetAddress> literal(String host) {
        try {
            return Optional.of(InetAddress.ofLiteral(host));
        } catch (IllegalArgumentException name) {
            return Optional.empty();
        }
    }

    private CompletableFuture<List<InetAddress>> ask(String name) {
        var answer = new CompletableFuture<List<InetAddress>>();
        var earlier = underWay.putIfAbsent(name, answer);
        if (earlier != null) {
            return earlier;
        }
        ASKING.execute(() -> {
            try {
                List<InetAddress> found = List.of(resolver.addresses(name));
                underWay.remove(name);
                answer.complete(found);
            } catch (UnknownHostException | RuntimeException failure) {
                underWay.remove(name);
                answer.completeExceptionally(failure);
            }
        });
        return answer;
    }

    /** They end when nothing is asked: a cluster at rest talks to addresses. */
    private static Executor threads() {
        var pool = new ThreadPoolExecutor(
                THREADS,
                THREADS,
                10,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().daemon().name("ringrift-lookups-", 0).factory());
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }
}
