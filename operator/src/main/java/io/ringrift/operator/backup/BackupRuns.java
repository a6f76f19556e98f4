package io.ringrift.operator.backup;

import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Ownership;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** A cluster's backup Jobs, judged by its present settings. A failure under earlier settings says nothing about these. */
final class BackupRuns {
    private final ClusterModel model;
    private final String settings;
    private final List<JobRun> runs;
    private final Instant now;

    /** @param runs newest first */
    BackupRuns(ClusterModel model, List<JobRun> runs, Instant now) {
        this.model = model;
        this.settings = DesiredBackupJobs.settings(model);
        this.runs = runs;
        this.now = now;
    }

    /** The newest Job that has succeeded, has given up or does not start. */
    Optional<JobRun> last() {
        return relevant().filter(this::hasOutcome).findFirst();
    }

    Stream<JobRun> all() {
        return runs.stream();
    }

    Stream<String> successes() {
        return relevant().flatMap(run -> run.completed().stream());
    }

    boolean isAnyUnderWay() {
        return runs.stream().anyMatch(run -> !hasOutcome(run));
    }

    /**
     * Whether to back up at once, so that the user learns now whether the settings work.
     *
     * @param everSucceeded a backup has reached the present claim
     * @param obstacleGone a {@link BackupObstacle} has just been removed
     */
    boolean needTrial(boolean everSucceeded, boolean obstacleGone) {
        if (runs.stream().anyMatch(run -> !run.hasEnded() && !isAbandoned(run))) {
            return false;
        }
        boolean corrected = runs.stream()
                .findFirst()
                .filter(newest -> newest.completed().isEmpty())
                .filter(newest -> obstacleGone || !isCurrent(newest))
                .isPresent();
        return corrected || (!everSucceeded && last().isEmpty());
    }

    /** Abandoned Jobs that would hold up the schedule, and trials that a later Job has superseded. */
    Stream<JobRun> obsolete() {
        Optional<JobRun> last = last();
        return runs.stream()
                .filter(run -> run.hasEnded()
                        ? Ownership.isOurs(model, run.job())
                                && last.filter(later -> runs.indexOf(later) < runs.indexOf(run))
                                        .isPresent()
                        : isAbandoned(run));
    }

    private Stream<JobRun> relevant() {
        Optional<String> claim = Optional.of(model.spec().backup().claimName());
        return runs.stream()
                .filter(run -> DesiredBackupJobs.claimOf(run.job()).equals(claim))
                .filter(run -> run.completed().isPresent() || isCurrent(run));
    }

    /** It waits or retries with settings that have been changed since. */
    private boolean isAbandoned(JobRun run) {
        return !isCurrent(run) && !run.isRunning() && run.result().isEmpty();
    }

    private boolean isCurrent(JobRun run) {
        return run.settings().map(settings::equals).orElse(true);
    }

    private boolean hasOutcome(JobRun run) {
        return run.completed().isPresent() || run.failure(now).isPresent();
    }
}
