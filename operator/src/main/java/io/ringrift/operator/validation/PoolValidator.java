package io.ringrift.operator.validation;

import io.fabric8.kubernetes.api.model.PodSpec;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.RingRiftPoolSpec;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Checks a pool: the API server's rules once more, and what only the operator knows of a pod template. */
public final class PoolValidator {
    private PoolValidator() {}

    /** Returns a sentence for each problem, which names the field, its value and what is allowed. */
    public static List<String> problems(RingRiftPool pool) {
        RingRiftPoolSpec spec = pool.getSpec();
        if (spec == null || spec.cluster() == null) {
            return List.of("spec cannot be read by this operator: it was stored under another version of the CRD");
        }
        var checks = new SpecValidator();
        checks.name(pool.getMetadata().getName());
        checks.require(
                (spec.replicas() == null) != (spec.scaling() == null),
                "spec.replicas and spec.scaling are both set or both missing: set one of them");
        checks.range("spec.replicas", spec.replicas(), 0, RingRiftPool.MOST_PODS);
        if (spec.scaling() != null) {
            scaling(checks, spec.scaling());
        }
        if (spec.work() != null && spec.work().finishWithin() != null) {
            checks.time("spec.work.finishWithin", spec.work().finishWithin(), Duration.ZERO, Duration.ofDays(30));
        }
        if (spec.template() != null) {
            template(checks, Objects.requireNonNullElseGet(spec.template().getSpec(), PodSpec::new));
        }
        return Stream.concat(checks.found().stream(), TemplateValidator.problems(spec.template()).stream())
                .toList();
    }

    private static void scaling(SpecValidator checks, RingRiftPoolSpec.Scaling scaling) {
        checks.require(!scaling.workTypes().isEmpty(), "spec.scaling.workTypes is empty: name at least one work type");
        checks.range("spec.scaling.max", scaling.max(), 0, RingRiftPool.MOST_PODS);
        checks.range("spec.scaling.min", scaling.min(), 0, scaling.max());
        checks.range("spec.scaling.workPerPod", scaling.workPerPod(), 1, 10_000);
        checks.time("spec.scaling.idleFor", scaling.idleFor(), Duration.ZERO, Duration.ofDays(30));
    }

    private static void template(SpecValidator checks, PodSpec pod) {
        checks.require(!pod.getContainers().isEmpty(), "spec.template.spec.containers is empty: add the worker");
        checks.require(
                pod.getRestartPolicy() == null || pod.getRestartPolicy().equals("Always"),
                "spec.template.spec.restartPolicy is " + pod.getRestartPolicy()
                        + ": it must be Always, because the operator decides when a pod ends");
    }
}
