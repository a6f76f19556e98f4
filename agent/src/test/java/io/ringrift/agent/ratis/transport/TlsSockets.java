package io.ringrift.agent.ratis.transport;

import io.ringrift.agent.ratis.settings.RaftTls;
import io.ringrift.agent.security.Certificates;
import io.ringrift.agent.security.TlsWatch;
import io.ringrift.agent.telemetry.Metrics;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** How peers are connected that have certificates of one authority. */
public final class TlsSockets implements AutoCloseable {
    private final Vertx vertx = Vertx.vertx();
    private final Sockets sockets;

    /** @param directory where the certificate is written */
    public TlsSockets(Path directory) {
        this(directory, () -> new Certificates().authority("ca").issue("ca", "peer", "EC", directory));
    }

    /** With the certificate that is in the directory already. */
    static TlsSockets reading(Path directory) {
        return new TlsSockets(directory, () -> {});
    }

    private TlsSockets(Path directory, Runnable issue) {
        issue.run();
        Metrics metrics = new Metrics(() -> Duration.ZERO, "test");
        sockets = RaftTls.of(await(TlsWatch.open(vertx, directory, metrics)));
    }

    private static <T> T await(Future<T> done) {
        return done.toCompletionStage()
                .toCompletableFuture()
                .orTimeout(10, TimeUnit.SECONDS)
                .join();
    }

    public Sockets sockets() {
        return sockets;
    }

    @Override
    public void close() {
        await(vertx.close());
    }
}
