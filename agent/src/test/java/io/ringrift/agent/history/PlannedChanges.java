package io.ringrift.agent.history;

import io.ringrift.agent.process.AgentProcess;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/** Changes the stage as the operator does, and checks that a change without a fault keeps the leader. */
final class PlannedChanges {
    /** An earlier fault has effects for as long as a Bully lease lasts. */
    private static final Duration RECOVERY = Duration.ofSeconds(12);

    private static final Duration VERIFY = Duration.ofSeconds(1);
    private static final Duration PATIENCE = Duration.ofSeconds(90);
    private static final Duration POLL = Duration.ofMillis(200);

    private final HistoryCluster cluster;
    private final Counts counts;
    private final Consumer<String> violations;

    record Leader(String nodeId, long sinceEpoch) {}

    PlannedChanges(HistoryCluster cluster, Counts counts, Consumer<String> violations) {
        this.cluster = cluster;
        this.counts = counts;
        this.violations = violations;
    }

    /** Waits until earlier faults are over, and returns the leader if a change of stage has to keep it. */
    Optional<Leader> awaitRecovery() {
        return awaitStable(RECOVERY, cluster.stage() > 2)
                .filter(leader ->
                        cluster.voters().stream().map(AgentProcess::nodeId).anyMatch(leader.nodeId::equals));
    }

    /** Goes down in one step, and up stage by stage. */
    void goTo(int target, Optional<Leader> kept) {
        Optional<Leader> expected = kept;
        while (cluster.stage() != target) {
            int next = Math.min(target, cluster.stage() + 1);
            String step = "stage " + cluster.stage() + " to " + next;
            counts.fault(step + (expected.isPresent() ? " that must keep the leader" : ""));
            if (cluster.stage() == 2 && next == 3) {
                prepareRaft();
            }
            cluster.stage(next);
            Optional<Leader> leader = awaitStable(VERIFY, next > 2);
            if (expected.isPresent() && leader.isPresent() && !leader.equals(expected)) {
                violations.accept("%s without a fault replaced %s by %s".formatted(step, expected.get(), leader.get()));
                expected = Optional.empty();
            }
        }
    }

    void prepareRaft() {
        goTo(2, Optional.empty());
        cluster.prepareRaft();
        awaitStable(VERIFY, true);
    }

    private Optional<Leader> awaitStable(Duration time, boolean needsRaft) {
        long began = System.nanoTime();
        long since = began;
        Optional<Leader> last = Optional.empty();
        while (System.nanoTime() - began < PATIENCE.toNanos()) {
            boolean isReady = cluster.isStageAcknowledged() && (!needsRaft || cluster.isWhole());
            Optional<Leader> leader = isReady ? agreedLeader() : Optional.empty();
            if (leader.isEmpty() || !leader.equals(last)) {
                since = System.nanoTime();
            } else if (System.nanoTime() - since >= time.toNanos()) {
                return leader;
            }
            last = leader;
            LockSupport.parkNanos(POLL.toNanos());
        }
        violations.accept("no stable leader at stage %d for %d s without a fault"
                .formatted(cluster.stage(), PATIENCE.toSeconds()));
        return Optional.empty();
    }

    private Optional<Leader> agreedLeader() {
        String source = cluster.stage() > 2 ? "raft" : "bully";
        List<JsonObject> answers = cluster.agents().stream()
                .map(agent -> agent.get("/leader").orElseGet(JsonObject::new))
                .toList();
        boolean agree = answers.stream()
                .allMatch(answer -> source.equals(answer.getString("source"))
                        && answer.getLong("epoch").equals(answers.getFirst().getLong("epoch")));
        return answers.stream()
                // A lease that lapses for a moment does not change the leader.
                .filter(answer -> agree && answer.containsKey("since_epoch"))
                .map(answer -> new Leader(answer.getString("leader"), answer.getLong("since_epoch")))
                .findFirst();
    }
}
