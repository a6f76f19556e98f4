package io.ringrift.operator;

import static io.ringrift.operator.Benchmarks.AT_ONCE;
import static io.ringrift.operator.Benchmarks.print;
import static io.ringrift.operator.Benchmarks.seconds;
import static io.ringrift.operator.Benchmarks.soon;
import static io.ringrift.operator.Benchmarks.until;

import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.ringrift.operator.api.RingRiftPool;
import io.ringrift.operator.api.RingRiftPoolStatus;
import io.ringrift.operator.testing.FakePoolNodes;
import io.ringrift.operator.testing.FakeQueue;
import io.ringrift.operator.testing.KubeApi;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;

/** Scales one pool from zero to many pods and back, on a real API server: {@code bench/run pool}. */
final class LargePool implements AutoCloseable {
    private static final int SINGLE_ITEMS = 10;
    private static final Duration BUSY = Duration.ofSeconds(10);
    private static final String POOL = """
            metadata: {name: gpu}
            spec:
              cluster: demo
              scaling: {workTypes: [train], max: 1000, idleFor: 1s}
              template: {spec: {nodeName: node, containers: [{name: worker, image: worker}]}}
            """;

    private final KubeApi api = KubeApi.start();
    private final String namespace;
    private final TestCluster cluster;
    private final FakeQueue queue;
    private final FakePoolNodes nodes;
    private final Resource<RingRiftPool> pool;
    private PackagedOperator operator;

    private LargePool() {
        api.installCrd();
        namespace = api.newNamespace();
        api.grantChartRights(namespace, List.of());
        operator = Benchmarks.operator(api, namespace);
        cluster = new TestCluster(api.client(), namespace, "demo")
                .create("{stage: 0, replicas: 3, consensus: {mode: raft}, security: {tls: true}}")
                .run(3);
        cluster.nodes.control(cluster.port);
        queue = cluster.nodes.queue();
        nodes = new FakePoolNodes(api.client(), namespace, queue);
        pool = api.client()
                .resource(Serialization.unmarshal(POOL, RingRiftPool.class))
                .inNamespace(namespace);
        pool.create();
        awaitStatus(RingRiftPoolStatus::desiredReplicas, 0);
    }

    /** Takes the number of pods and the number of rounds. */
    public static void main(String[] arguments) throws InterruptedException {
        int pods = Integer.parseInt(arguments[0]);
        try (var large = new LargePool()) {
            System.out.println("without pods: " + large.usage().memory());
            large.singleItems();
            for (int round = 0; round < Integer.parseInt(arguments[1]); round++) {
                large.scaleOut(pods);
                large.rest();
                large.scaleIn();
            }
            large.scaleOut(pods);
            large.killOperator();
            large.scaleIn();
        }
        System.exit(0);
    }

    private void singleItems() {
        List<Double> millis = new ArrayList<>();
        for (int item = 0; item < SINGLE_ITEMS; item++) {
            long began = System.nanoTime();
            queue.claimable(1);
            until("a pod", AT_ONCE, () -> nodes.pods() > 0);
            millis.add((System.nanoTime() - began) / 1e6);
            awaitStatus(RingRiftPoolStatus::busy, 1);
            emptyPool();
        }
        print("one item, until its pod is created", millis);
    }

    private void scaleOut(int pods) {
        long began = System.nanoTime();
        int before = nodes.created();
        queue.claimable(pods);
        awaitStatus(RingRiftPoolStatus::busy, pods);
        System.out.printf(
                "0 to %d busy pods: %d s, %d created, %s%n",
                pods, seconds(began), nodes.created() - before, usage().memory());
    }

    private void rest() throws InterruptedException {
        double before = usage().processorSeconds();
        Thread.sleep(BUSY);
        System.out.printf(
                "all busy: %.1f %% of a core%n", (usage().processorSeconds() - before) / BUSY.toSeconds() * 100);
    }

    private void scaleIn() {
        long began = System.nanoTime();
        emptyPool();
        System.out.printf(
                "back to 0: %d s, %d removed without a cordon or while busy, %s%n",
                seconds(began), nodes.interrupted(), usage().memory());
    }

    /** The next operator has to list all pods at once. */
    private void killOperator() {
        operator.close();
        System.out.println("the operator was killed; the next line includes the takeover");
        operator = Benchmarks.operator(api, namespace);
    }

    private void emptyPool() {
        nodes.finishAll();
        soon("no pods", () -> nodes.pods() == 0);
        awaitStatus(RingRiftPoolStatus::busy, 0);
    }

    private void awaitStatus(Function<RingRiftPoolStatus, Integer> field, int wanted) {
        soon("the pool's status has " + wanted, () -> {
            if (!operator.process.isAlive()) {
                throw new IllegalStateException("the operator has ended: " + operator.log);
            }
            return Objects.equals(field.apply(pool.get().knownStatus()), wanted);
        });
    }

    private Usage usage() {
        return new Usage(operator.process.pid());
    }

    @Override
    public void close() {
        operator.close();
        nodes.close();
        cluster.close();
        api.close();
    }
}
