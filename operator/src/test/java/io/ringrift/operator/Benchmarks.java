package io.ringrift.operator;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringrift.operator.testing.FreePorts;
import io.ringrift.operator.testing.KubeApi;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;

/** What the benchmarks of the packaged operator share. */
final class Benchmarks {
    /** The pause between two checks of a condition whose time is measured. */
    static final Duration AT_ONCE = Duration.ofMillis(5);

    private static final Duration PATIENCE = Duration.ofMinutes(10);

    private Benchmarks() {}

    /** Starts the operator with the heap that the chart's memory limit gives it, and waits until it is ready. */
    static PackagedOperator operator(KubeApi api, String home) {
        Map<String, String> environment = new HashMap<>(api.operatorEnvironment());
        environment.put("RINGRIFT_LEASE_NAME", "ringrift-operator");
        environment.put("RINGRIFT_LEASE_NAMESPACE", home);
        environment.put(
                "JDK_JAVA_OPTIONS",
                "-XX:MaxRAM=" + System.getProperty("ringrift.operator.limit", "256m") + " "
                        + System.getProperty("ringrift.operator.options", ""));
        var operator = new PackagedOperator("measured", FreePorts.take(), environment);
        Runtime.getRuntime().addShutdownHook(new Thread(operator::close));
        System.out.println("operator's log: " + operator.log);
        soon("the operator is ready", () -> operator.code("/q/health/ready") == 200);
        return operator;
    }

    static void print(String what, List<Double> millis) {
        double[] sorted =
                millis.stream().mapToDouble(Double::doubleValue).sorted().toArray();
        if (sorted.length > 0) {
            System.out.printf(
                    "%s: p50 %.0f ms, p95 %.0f ms, max %.0f ms (n=%d)%n",
                    what,
                    sorted[sorted.length / 2],
                    sorted[(int) Math.ceil(sorted.length * 0.95) - 1],
                    sorted[sorted.length - 1],
                    sorted.length);
        }
    }

    /** Made by the dozen: asked more often the API server would do little else. */
    static void soon(String what, BooleanSupplier holds) {
        until(what, Duration.ofMillis(500), holds);
    }

    static void until(String what, Duration pause, BooleanSupplier holds) {
        long began = System.nanoTime();
        while (!holdsNow(holds)) {
            if (System.nanoTime() - began > PATIENCE.toNanos()) {
                throw new IllegalStateException("not within " + PATIENCE.toSeconds() + " s: " + what);
            }
            try {
                Thread.sleep(pause.toMillis());
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    /** An API server that is busy may turn a request away. */
    private static boolean holdsNow(BooleanSupplier holds) {
        try {
            return holds.getAsBoolean();
        } catch (KubernetesClientException busy) {
            return false;
        }
    }

    static long seconds(long began) {
        return Duration.ofNanos(System.nanoTime() - began).toSeconds();
    }
}
