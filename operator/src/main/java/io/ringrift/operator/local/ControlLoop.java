package io.ringrift.operator.local;

import io.ringrift.operator.observation.ClusterObservation;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;

/** Watches the file and the processes, and reconciles when an agent has news or a moment has passed. */
final class ControlLoop {
    private static final long TICK_MILLIS = 200;

    private final LocalCluster cluster;
    private final ManifestFile file;
    private final Terminal terminal;
    private final Semaphore news = new Semaphore(0);
    private boolean started;

    ControlLoop(LocalCluster cluster, ManifestFile file, Terminal terminal) {
        this.cluster = cluster;
        this.file = file;
        this.terminal = terminal;
    }

    /** May be called from any thread. */
    void wake() {
        news.release();
    }

    void runUntil(Future<?> end) throws IOException, InterruptedException {
        while (!end.isDone()) {
            // Until every agent has answered once, one that ends would never let the cluster start.
            ClusterObservation seen = cluster.snapshot().seen();
            started |= seen.reports().size() == seen.members().size();
            reportExits();
            long pause = TICK_MILLIS;
            try {
                if (file.wasSaved()) {
                    applyFile();
                }
                pause = Math.min(
                        pause, cluster.reconcile().map(Duration::toMillis).orElse(pause));
            } catch (LocalException e) {
                terminal.problem(e.getMessage());
            }
            if (news.tryAcquire(pause, TimeUnit.MILLISECONDS)) {
                news.drainPermits();
            }
        }
    }

    static String ignoredFields(Manifest manifest) {
        return "Ignored without Kubernetes: " + String.join(", ", manifest.ignored()) + ".";
    }

    private void reportExits() throws IOException {
        for (AgentProcess agent : cluster.members().all()) {
            Optional<String> exit = agent.unexpectedExit();
            if (exit.isPresent() && !started) {
                throw new LocalException(exit.get());
            }
            exit.ifPresent(terminal::event);
        }
    }

    private void applyFile() throws IOException {
        Manifest manifest;
        try {
            manifest = file.read();
        } catch (LocalException e) {
            throw new LocalException(e.getMessage() + "\nThe cluster keeps its last valid spec.");
        }
        terminal.event(file.path().getFileName() + " was saved; its spec.stage is "
                + manifest.spec().get("stage") + "."
                + (manifest.ignored().isEmpty() ? "" : " " + ignoredFields(manifest)));
        cluster.apply(manifest);
    }
}
