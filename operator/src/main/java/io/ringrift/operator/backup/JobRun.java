package io.ringrift.operator.backup;

import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.ringrift.operator.model.Labels;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** A backup or restore Job with its pods, newest first. */
public record JobRun(Job job, List<Pod> pods) {
    /** Attaching a volume and pulling an image usually take less. */
    private static final Duration START = Duration.ofMinutes(2);

    private static final int MAX_MESSAGE = 1_000;

    /** Newest first. */
    public static List<JobRun> of(List<Job> jobs, List<Pod> pods) {
        return jobs.stream()
                .map(job -> new JobRun(job, podsOf(job, pods)))
                .sorted(Comparator.comparing(JobRun::created).reversed())
                .toList();
    }

    private static List<Pod> podsOf(Job job, List<Pod> pods) {
        return pods.stream()
                .filter(pod -> pod.getOwnerReferenceFor(job).isPresent())
                .sorted(Comparator.comparing((Pod pod) -> pod.getMetadata().getCreationTimestamp())
                        .reversed())
                .toList();
    }

    public String name() {
        return job.getMetadata().getName();
    }

    private Instant created() {
        return Instant.parse(job.getMetadata().getCreationTimestamp());
    }

    /** When it succeeded. */
    Optional<String> completed() {
        return condition("Complete").map(any -> job.getStatus().getCompletionTime());
    }

    /** What the program said when it succeeded; empty if it had nothing to do. */
    Optional<String> result() {
        return exits().filter(exit -> exit.getExitCode() == 0).findFirst().flatMap(JobRun::message);
    }

    boolean hasEnded() {
        return condition("Complete").or(() -> condition("Failed")).isPresent();
    }

    public boolean hasLivePod() {
        return statuses().anyMatch(status -> List.of("Pending", "Running").contains(String.valueOf(status.getPhase())));
    }

    /** The digest of the settings that it was made from; empty for a backup of an older operator. */
    Optional<String> settings() {
        return Optional.ofNullable(job.getMetadata().getAnnotations()).map(all -> all.get(Labels.TEMPLATE));
    }

    boolean isRunning() {
        return states().anyMatch(state -> state.getRunning() != null);
    }

    boolean hasStarted() {
        return exits().findAny().isPresent() || isRunning();
    }

    /** Why it has given up, or does not start. */
    Optional<String> failure(Instant now) {
        return condition("Failed")
                .map(failed -> lastError().or(this::waitsFor).orElse(failed.getMessage()))
                .or(() -> isStuck(now)
                        ? Optional.of(waitsFor()
                                .orElse("its pod does not start; see kubectl describe job -n "
                                        + job.getMetadata().getNamespace() + " " + name()))
                        : Optional.empty());
    }

    /** Why its last attempt failed. */
    Optional<String> lastError() {
        return exits().filter(exit -> exit.getExitCode() != 0)
                .findFirst()
                .map(exit -> message(exit).orElse(exit.getReason() + ", exit code " + exit.getExitCode()));
    }

    private boolean isStuck(Instant now) {
        return completed().isEmpty() && !hasStarted() && created().plus(START).isBefore(now);
    }

    private Optional<String> waitsFor() {
        Stream<String> unscheduled = statuses()
                .flatMap(status -> status.getConditions().stream())
                .filter(condition -> "PodScheduled".equals(condition.getType()))
                .map(condition -> condition.getMessage());
        Stream<String> waiting = states().map(ContainerState::getWaiting)
                .filter(Objects::nonNull)
                .map(state -> state.getMessage());
        return Stream.concat(unscheduled, waiting).filter(Objects::nonNull).findFirst();
    }

    private Optional<JobCondition> condition(String type) {
        return Stream.ofNullable(job.getStatus())
                .flatMap(status -> status.getConditions().stream())
                .filter(condition -> type.equals(condition.getType()) && "True".equals(condition.getStatus()))
                .findFirst();
    }

    private Stream<PodStatus> statuses() {
        return pods.stream().map(Pod::getStatus).filter(Objects::nonNull);
    }

    private Stream<ContainerState> states() {
        return statuses()
                .flatMap(status -> status.getContainerStatuses().stream())
                .flatMap((ContainerStatus container) -> Stream.of(container.getState(), container.getLastState()))
                .filter(Objects::nonNull);
    }

    private Stream<ContainerStateTerminated> exits() {
        return states().map(ContainerState::getTerminated).filter(Objects::nonNull);
    }

    private static Optional<String> message(ContainerStateTerminated exit) {
        return Optional.ofNullable(exit.getMessage())
                .map(String::strip)
                .filter(text -> !text.isEmpty())
                .map(text -> text.substring(0, Math.min(MAX_MESSAGE, text.length())));
    }
}
