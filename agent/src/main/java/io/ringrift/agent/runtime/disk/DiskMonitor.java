package io.ringrift.agent.runtime.disk;

import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.disk.DiskHealth;
import io.ringrift.agent.disk.DiskProblem;
import io.ringrift.agent.disk.DiskProblem.Cause;
import io.ringrift.agent.disk.DiskProblem.Impact;
import io.ringrift.agent.election.io.EpochStore;
import io.ringrift.agent.faults.Fault;
import io.ringrift.agent.ratis.storage.DataDirectory;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.WorkerExecutor;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** Probes the data directory at every stage, and publishes the result. Any thread may read it. */
public final class DiskMonitor {
    /** Time is counted in ticks, so that a pause of the process does not look like a disk that hangs. */
    private static final long TICK_MILLIS = 1_000;

    private static final int PROBE_TICKS = 5;
    private static final int HUNG_TICKS = 10;

    private final Supplier<AgentView> view;
    private final WriteProbe probe;
    private final DiskProblems problems;
    private final BooleanSupplier logDeleted;
    private final boolean onOwnersVolume;

    private Future<?> probing = Future.succeededFuture();
    private int ticksSinceProbe = PROBE_TICKS;
    private WriteProbe.Result result = new WriteProbe.Result(Optional.empty(), Optional.empty());
    private volatile DiskHealth health = DiskHealth.UNKNOWN;

    public DiskMonitor(Supplier<AgentView> view, EpochStore store, DiskProblems problems, BooleanSupplier logDeleted) {
        Path directory = view.get().config().dataDir();
        this.view = view;
        this.probe = new WriteProbe(directory, store);
        this.problems = problems;
        this.logDeleted = logDeleted;
        this.onOwnersVolume = DataDirectory.isOnOwnersVolume(directory);
    }

    /** Probes on that executor, except at a pool member, which has no vote to store. */
    public void start(Vertx vertx, WorkerExecutor disk) {
        if (view.get().config().pool().isEmpty()) {
            scheduleTick(vertx, disk);
        }
    }

    /** A periodic timer would catch up on all of its ticks after a pause. */
    private void scheduleTick(Vertx vertx, WorkerExecutor disk) {
        vertx.setTimer(TICK_MILLIS, _ -> {
            scheduleTick(vertx, disk);
            tick(disk);
        });
    }

    public DiskHealth health() {
        return health;
    }

    public List<Fault> faults() {
        String self = view.get().nodeId();
        return health.problem().stream()
                .map(problem -> new Fault(Fault.Kind.SLOW_DISK, self, Optional.empty(), problem.describe(self)))
                .toList();
    }

    private void tick(WorkerExecutor disk) {
        if (++ticksSinceProbe >= PROBE_TICKS && probing.isComplete()) {
            ticksSinceProbe = 0;
            AgentView now = view.get();
            boolean votesInRaft = now.raft().enabled()
                    && (now.voters().contains(now.nodeId())
                            || now.config().raft().voters().contains(now.nodeId()));
            probing = disk.executeBlocking(() -> probe.run(votesInRaft), false).onSuccess(found -> {
                result = found;
                publish();
            });
        }
        publish();
    }

    private void publish() {
        AgentView now = view.get();
        Optional<DiskProblem> problem = problem();
        health = new DiskHealth(
                result.use(), problem, problems.update(now.nodeId(), problem, now.now()), onOwnersVolume);
    }

    private Optional<DiskProblem> problem() {
        if (ticksSinceProbe >= HUNG_TICKS) {
            return Optional.of(new DiskProblem(Cause.HUNG, Impact.ALL));
        }
        return result.problem().isEmpty() && logDeleted.getAsBoolean()
                ? Optional.of(new DiskProblem(Cause.DELETED, Impact.RAFT))
                : result.problem();
    }
}
