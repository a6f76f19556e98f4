package io.ringrift.operator.local;

import io.ringrift.operator.api.Durations;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RolloutStatus;
import io.ringrift.operator.rollout.io.RolloutAnnotation;
import java.io.IOException;

/** Waits until the cluster runs the requested stage. On a busy machine the start can be rolled back, so it is retried. */
final class FirstStart {
    private static final int ATTEMPTS = 3;

    private final LocalCluster cluster;
    private final Actions actions;
    private final Terminal terminal;

    FirstStart(LocalCluster cluster, Actions actions, Terminal terminal) {
        this.cluster = cluster;
        this.actions = actions;
        this.terminal = terminal;
    }

    /** @throws LocalException if every attempt fails */
    void await() throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            actions.until("the cluster has not started", FirstStart::hasOutcome).await();
            Snapshot now = cluster.snapshot();
            int wanted = now.resource().getSpec().stage();
            RolloutStatus rollout = now.resource().knownStatus().rollout();
            String reason = rollout.failure() == null ? rollout.message() : rollout.failure();
            if (runsWantedStage(now)) {
                terminal.event("Ready.");
                return;
            }
            if (isHeldBySpec(now)) {
                terminal.event("Running, but not at stage " + wanted + " yet: " + reason);
                return;
            }
            if (attempt == ATTEMPTS) {
                throw new LocalException("stage " + wanted + " was not reached in " + ATTEMPTS + " attempts: " + reason
                        + "\nIf this machine is busy, free some CPU or use --replicas 1.");
            }
            terminal.event("Stage " + wanted + " was not reached. Starting attempt " + (attempt + 1) + " of " + ATTEMPTS
                    + ".");
            cluster.setStage(wanted);
        }
    }

    private static boolean hasOutcome(Snapshot now) {
        return now.hasLeader()
                && now.resource().knownStatus().stage() != null
                && now.seen().members().stream().allMatch(now::hasJoined)
                && (runsWantedStage(now) || isHeldBySpec(now) || now.phase() == Phase.DEGRADED);
    }

    private static boolean runsWantedStage(Snapshot now) {
        return now.resource()
                .getSpec()
                .stage()
                .equals(now.resource().knownStatus().stage());
    }

    private static boolean isHeldBySpec(Snapshot now) {
        return switch (now.phase()) {
            case PAUSED -> true;
            case SOAKING ->
                Durations.parse(now.resource().getSpec().rollout().soak()).isPositive();
            case DEGRADED ->
                RolloutAnnotation.word(now.resource())
                        .filter(word -> word.startsWith("abort"))
                        .isPresent();
            case PENDING, STABLE, CANARY, VERIFYING, ROLLING_BACK -> false;
        };
    }
}
