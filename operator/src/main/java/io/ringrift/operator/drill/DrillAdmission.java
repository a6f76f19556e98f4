package io.ringrift.operator.drill;

import io.fabric8.kubernetes.api.model.Condition;
import io.ringrift.operator.api.DrillStatus;
import io.ringrift.operator.api.Phase;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.rollout.AgentVersions;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** Decides whether a requested drill may start. Each refusal is a clause that names the obstacle. */
final class DrillAdmission {
    /** Nobody expects a drill any more after this time. It also allows for clocks that differ. */
    private static final Duration REQUEST_LIFETIME = Duration.ofMinutes(5);

    /** A majority must be left while one agent is down. */
    private static final int FEWEST_ELECTORS = 3;

    private final DrillView view;
    private final RingRiftClusterStatus status;

    DrillAdmission(DrillView view) {
        this.view = view;
        this.status = view.cluster().knownStatus();
    }

    /** @param previous the latest drill of the requested kind */
    Optional<String> refusal(DrillRequest request, Optional<DrillStatus> previous) {
        return stale(request, previous)
                .or(() -> new AgentVersions(view.seen().reports()).tooOld().map(agents -> "the " + agents))
                .or(this::busy)
                .or(this::unhealthy)
                .or(() -> request.to().map(this::unfitForRollback).orElseGet(this::unfitForFailover));
    }

    private Optional<String> stale(DrillRequest request, Optional<DrillStatus> previous) {
        if (!request.uid().equals(view.cluster().getMetadata().getUid())) {
            return Optional.of("the request was made for another resource, with the uid " + request.uid());
        }
        if (Duration.between(request.at(), view.now()).abs().compareTo(REQUEST_LIFETIME) > 0) {
            return Optional.of("the request is dated " + request.at() + ", more than " + REQUEST_LIFETIME.toMinutes()
                    + " minutes from the operator's time " + view.now() + "; check your clock, and try again");
        }
        return previous.filter(drill -> !request.at().isAfter(Instant.parse(drill.requested())))
                .map(drill -> "the request is not newer than the one of " + drill.requested() + ", which has run");
    }

    private Optional<String> busy() {
        if (status.stop() != null) {
            return Optional.of("the cluster is scaled to zero, or has not started again yet");
        }
        if (view.decision().isPaused()) {
            return Optional.of("the annotation ringrift.io/rollout pauses the cluster; resume it first");
        }
        if (view.decision().phase() != Phase.STABLE) {
            return Optional.of("the cluster is not stable: " + view.decision().message());
        }
        if (!view.cluster().getMetadata().getGeneration().equals(status.observedGeneration())) {
            return Optional.of("the spec has just changed; wait for the condition RolledOut");
        }
        return status.work() == null || status.work().draining().isEmpty()
                ? Optional.empty()
                : Optional.of("pods are finishing their work before they are removed; see status.work.draining");
    }

    private Optional<String> unhealthy() {
        return view.trouble()
                .map(why -> "the cluster is not healthy: " + why)
                .or(() -> condition("Degraded", "True"))
                .or(() -> condition("DataLoss", "True"))
                .or(() -> condition("RolledOut", "False"));
    }

    private Optional<String> unfitForRollback(int to) {
        int stage = view.spec().stage();
        if (to >= stage) {
            return Optional.of(
                    stage == 0
                            ? "there is no stage below 0"
                            : "stage " + to + " is not below stage " + stage + "; it must be 0 to " + (stage - 1));
        }
        if (view.spec().modesAt(to).equals(view.spec().modesAt(stage))) {
            return Optional.of("spec.membership.mode or spec.consensus.mode makes stage " + to + " the same as stage "
                    + stage + ", so nothing would be tested; remove it, or go lower");
        }
        return view.hasQueue(to) ? Optional.empty() : condition("SizeFitsAllStages", "False");
    }

    private Optional<String> unfitForFailover() {
        boolean raft = view.hasQueue(view.spec().stage());
        int electors = (raft ? view.seen().voters() : view.seen().members()).size();
        return electors >= FEWEST_ELECTORS
                ? Optional.empty()
                : Optional.of("a failover needs at least " + FEWEST_ELECTORS + (raft ? " voters" : " members")
                        + ", and the cluster has " + electors);
    }

    private Optional<String> condition(String type, String bad) {
        return status.conditions().stream()
                .filter(condition -> type.equals(condition.getType()) && bad.equals(condition.getStatus()))
                .map(Condition::getMessage)
                .map(message -> type + " is " + bad + ": " + message.replaceFirst("\\.$", ""))
                .findFirst();
    }
}
