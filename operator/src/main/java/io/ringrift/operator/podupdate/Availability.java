package io.ringrift.operator.podupdate;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Optional;

/** Tells which members have come back for good: their new pod has stayed ready, and its agent answers and can write. */
record Availability(RollView view, Instant now) {
    boolean isAvailable(String member) {
        return view.isReady(member) && unsettled(member).isEmpty();
    }

    /** Whether the member is available with the new template. */
    boolean isUpdated(String member) {
        return isAvailable(member) && !view.pods().get(member).outdated();
    }

    /** Whether the member's pod has gone, and the roll expects another. */
    boolean isAwaited(String member) {
        return !view.stranded().contains(member)
                && !view.dead().hosts(member)
                && unsettled(member).isPresent();
    }

    /** The wait for the first member that is awaited. */
    Optional<RollStep> unsettled() {
        return view.members().stream().filter(this::isAwaited).findFirst().flatMap(this::unsettled);
    }

    private Optional<RollStep> unsettled(String member) {
        RollPod pod = view.pods().get(member);
        if (pod == null) {
            return waitFor(member + " has no pod yet");
        }
        if (pod.leaving()) {
            return waitFor(member + " is terminating");
        }
        if (pod.outdated()) {
            return Optional.empty();
        }
        // Once no pod is left to be replaced, nothing is gained by holding up drains and scale-ins.
        if (pod.cannotWrite() && !view.outdated().isEmpty()) {
            return waitFor("the agent of " + member + " cannot write to its volume; see the condition DataDurable");
        }
        if (pod.readySince().isEmpty()) {
            return waitFor(member + " is not ready with the new template");
        }
        Optional<Duration> left = timeLeft(pod);
        if (left.isPresent()) {
            return Optional.of(new RollStep.Wait("waiting for " + member + " to stay ready", left));
        }
        return pod.answers() ? Optional.empty() : waitFor("the agent of " + member + " does not answer");
    }

    /** The time until another pod has been ready for long enough. */
    Optional<Duration> untilNextPod() {
        return view.pods().values().stream()
                .flatMap(pod -> timeLeft(pod).stream())
                .min(Comparator.naturalOrder());
    }

    /** The time is capped, because the node's clock may be ahead of ours. */
    private Optional<Duration> timeLeft(RollPod pod) {
        Duration minReady = view.pace().minReady();
        return pod.readySince()
                .map(since -> since.isAfter(now) ? minReady : minReady.minus(Duration.between(since, now)))
                .filter(Duration::isPositive);
    }

    private static Optional<RollStep> waitFor(String reason) {
        return Optional.of(RollPlanner.waitFor(reason));
    }
}
