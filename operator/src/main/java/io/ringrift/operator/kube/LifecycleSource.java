package io.ringrift.operator.kube;

import io.javaoperatorsdk.operator.processing.event.source.AbstractEventSource;
import io.javaoperatorsdk.operator.processing.event.source.ResourceEventAware;
import io.ringrift.operator.api.RingRiftCluster;
import java.lang.System.Logger.Level;
import java.util.Set;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * Sees clusters come and go without being asked to reconcile them, and does on one thread of its own what that takes. It is an event source because
 * the SDK tells nobody else.
 */
public abstract class LifecycleSource extends AbstractEventSource<RingRiftCluster, RingRiftCluster>
        implements ResourceEventAware<RingRiftCluster> {
    private final System.Logger log = System.getLogger(getClass().getName());
    private ScheduledExecutorService thread;

    protected LifecycleSource(String name) {
        super(RingRiftCluster.class, name);
    }

    @Override
    public void start() {
        thread = new ScheduledThreadPoolExecutor(
                1, run -> Thread.ofPlatform().daemon().name(name()).unstarted(run));
        super.start();
    }

    /** What is due is still done, as long as the process lives. */
    @Override
    public void stop() {
        super.stop();
        if (thread != null) {
            thread.shutdown();
        }
    }

    @Override
    public Set<RingRiftCluster> getSecondaryResources(RingRiftCluster primary) {
        return Set.of();
    }

    /** Does this on the one thread, unless this has not started yet or has ended. */
    public final void later(Runnable task, long seconds) {
        if (!isRunning()) {
            return;
        }
        try {
            var _ = thread.schedule(task, seconds, TimeUnit.SECONDS);
        } catch (RejectedExecutionException ended) {
            log.log(Level.DEBUG, "The operator is shutting down; the next instance will continue");
        }
    }
}
