package io.ringrift.e2e;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Records which shards each container of samples/shards.yaml owns, and which pods a Service lists. A container runs from
 * the first line of its log to the last. All nodes must have this machine's clock.
 */
final class ShardTimeline implements AutoCloseable {
    private static final int SHARDS = 64;
    private static final Duration STEP = Duration.ofMillis(10);
    private static final Pattern NUMBER = Pattern.compile("\\d+");

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Map<String, Container> containers = new ConcurrentHashMap<>();
    private final NavigableMap<Instant, List<String>> endpoints = new ConcurrentSkipListMap<>();
    private final KubernetesClient client;
    private final Future<?> recording;

    private record Container(String pod, NavigableMap<Instant, List<Integer>> shards) {
        boolean runs(Instant time) {
            return shards.floorKey(time) != null && shards.ceilingKey(time) != null;
        }

        List<Integer> owns(Instant time) {
            return runs(time) ? shards.floorEntry(time).getValue() : List.of();
        }
    }

    ShardTimeline(KubernetesClient client, RingRift cluster, String service) {
        this.client = client;
        recording = threads.submit(() -> {
            while (true) {
                endpoints.put(Instant.now(), cluster.behind(service));
                cluster.pods().forEach(this::followNewContainers);
                Thread.sleep(200);
            }
        });
    }

    /** The pods that own any shard. */
    List<String> owners(Instant time) {
        if (recording.isDone()) {
            throw new IllegalStateException("The recording has failed", recording.exceptionNow());
        }
        return containers.values().stream()
                .filter(container -> !container.owns(time).isEmpty())
                .map(Container::pod)
                .toList();
    }

    /** The number of different sets of shards that the containers have had, added up. */
    long assignments(Instant from) {
        return containers.values().stream()
                .mapToLong(container -> container.shards.tailMap(from).values().stream()
                        .distinct()
                        .count())
                .sum();
    }

    /** The longest time for which any one shard had such a number of owners. */
    double secondsWithOwners(IntPredicate count, Instant from, Instant to) {
        return longest(from, to, time -> {
            List<Integer> owned = containers.values().stream()
                    .flatMap(container -> container.owns(time).stream())
                    .toList();
            return IntStream.range(0, SHARDS)
                    .filter(shard -> count.test(Collections.frequency(owned, shard)))
                    .boxed();
        });
    }

    /** The longest time for which the Service listed a pod whose program did not run. */
    double secondsWithDeadEndpoint(Instant from, Instant to) {
        return longest(
                from,
                to,
                time -> endpoints.floorEntry(time).getValue().stream()
                        .filter(pod -> containers.values().stream()
                                .noneMatch(container -> container.pod.equals(pod) && container.runs(time))));
    }

    private static <T> double longest(Instant from, Instant to, Function<Instant, Stream<T>> affected) {
        Map<T, Integer> steps = Map.of();
        int longest = 0;
        for (Instant time = from; time.isBefore(to); time = time.plus(STEP)) {
            Map<T, Integer> before = steps;
            steps = affected.apply(time)
                    .distinct()
                    .collect(Collectors.toMap(key -> key, key -> before.getOrDefault(key, 0) + 1));
            longest = steps.values().stream().reduce(longest, Math::max);
        }
        return longest * STEP.toMillis() / 1e3;
    }

    private void followNewContainers(Pod pod) {
        for (ContainerStatus status : pod.getStatus().getContainerStatuses()) {
            Container container = new Container(pod.getMetadata().getName(), new ConcurrentSkipListMap<>());
            if (status.getState().getRunning() != null
                    && containers.putIfAbsent(status.getContainerID(), container) == null) {
                threads.execute(() -> follow(pod, status.getName(), container));
            }
        }
    }

    private void follow(Pod pod, String name, Container container) {
        try (var log = client.pods()
                .resource(pod)
                .inContainer(name)
                .usingTimestamps()
                .withReadyWaitTimeout(0)
                .watchLog()) {
            var lines = new BufferedReader(new InputStreamReader(log.getOutput(), StandardCharsets.UTF_8));
            List<Integer> owned = List.of();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                String[] fields = line.split(" ", 2);
                if (fields[1].startsWith("shards:")) {
                    owned = NUMBER.matcher(fields[1])
                            .results()
                            .map(number -> Integer.valueOf(number.group()))
                            .toList();
                }
                container.shards.put(Instant.parse(fields[0]), owned);
            }
        } catch (IOException ended) {
            // A log that breaks off too early counts as shards without an owner.
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
    }
}
