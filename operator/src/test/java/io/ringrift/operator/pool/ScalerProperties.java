package io.ringrift.operator.pool;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.RingRiftPoolStatusBuilder;
import io.ringrift.operator.observation.Demand;
import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.QueueObservation;
import io.ringrift.operator.pool.PoolPod.State;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.stream.Collectors;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;

/** Runs the scaler against simulated pods and workers, with outages, restarts, new templates and new bounds. */
class ScalerProperties {
    private static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    private static final Duration IDLE_FOR = Duration.ofSeconds(20);
    private static final int LONGEST_JOB = 90;

    private final Map<String, PoolPod> pods = new TreeMap<>();
    private final Map<String, Integer> secondsLeft = new TreeMap<>();
    private final Map<String, Instant> lastBusy = new HashMap<>();
    private final Map<String, Duration> cordons = new HashMap<>();
    private ScalerMemory memory;
    private SplittableRandom random;
    private Instant now;
    private int claimable;
    private int created;
    private int max;
    private int template;

    @Property(tries = 100)
    void noWorkIsInterruptedAllOfItIsDoneAndThePoolEndsEmpty(@ForAll long seed) {
        begin(seed);
        for (int second = 0; second < 600; second++) {
            claimable += random.nextInt(60) == 0 ? random.nextInt(1, 6) : 0;
            max = random.nextInt(150) == 0 ? random.nextInt(1, 9) : max;
            template += random.nextInt(200) == 0 ? 1 : 0;
            if (random.nextInt(100) == 0) {
                memory = ScalerMemory.of(RingRiftPoolStatusBuilder.builder().build());
            }
            step(random.nextInt(10) > 0);
        }
        for (int second = 0; second < 20_000 && (claimable > 0 || !pods.isEmpty()); second++) {
            step(true);
        }
        assertThat(claimable).isZero();
        assertThat(pods).isEmpty();
    }

    private void begin(long seed) {
        random = new SplittableRandom(seed);
        List.of(pods, secondsLeft, lastBusy, cordons).forEach(Map::clear);
        memory = ScalerMemory.of(RingRiftPoolStatusBuilder.builder().build());
        now = START;
        claimable = 0;
        max = random.nextInt(1, 9);
    }

    private void step(boolean readable) {
        now = now.plusSeconds(1);
        advancePods();
        var goal = PoolGoal.of(
                new Sizing(List.of("train"), 0, max, 1, IDLE_FOR),
                "t" + template,
                Optional.of(Duration.ofSeconds(2 * LONGEST_JOB)));
        QueueObservation queue = readable ? read() : new QueueObservation.Unreadable("no leader");
        ScalePlan plan = Scaler.plan(goal, List.copyOf(pods.values()), queue, memory, now);
        memory = plan.memory();
        // Workers also claim between the reading and the operator's next request.
        claim();
        if (readable) {
            plan.release().forEach(cordons::remove);
            plan.draining().forEach(drain -> cordons.put(drain.pod(), Duration.ofMinutes(2)));
        }
        plan.remove().forEach(this::remove);
        for (int i = 0; i < plan.create(); i++) {
            String name = "p" + created++;
            pods.put(name, PoolPod.expected(name, goal.template(), now));
            lastBusy.put(name, now);
            assertThat(pods).hasSizeLessThanOrEqualTo(max);
        }
    }

    private void remove(ScalePlan.Removal removal) {
        boolean busy = secondsLeft.containsKey(removal.pod());
        if (busy && removal.ifIdle()) {
            return;
        }
        assertThat(busy).as("%s holds work", removal).isFalse();
        if (removal.cause() == ScalePlan.Cause.IDLE) {
            assertThat(lastBusy.get(removal.pod()).plus(IDLE_FOR)).isBeforeOrEqualTo(now);
        }
        pods.compute(removal.pod(), (name, pod) -> pod.leavingAt(now));
    }

    private void advancePods() {
        secondsLeft.replaceAll((pod, left) -> left - 1);
        secondsLeft.values().removeIf(left -> left <= 0);
        pods.values().removeIf(pod -> pod.isLeaving() && random.nextInt(3) == 0);
        pods.replaceAll((name, pod) -> random.nextInt(3) > 0
                ? pod
                : new PoolPod(name, next(pod.state()), pod.template(), pod.created(), pod.until(), pod.trouble()));
    }

    private static State next(State state) {
        return switch (state) {
            case EXPECTED -> State.UNSCHEDULED;
            case UNSCHEDULED -> State.STARTING;
            case STARTING -> State.READY;
            default -> state;
        };
    }

    private void claim() {
        for (PoolPod pod : pods.values()) {
            boolean free = pod.isReady() && !secondsLeft.containsKey(pod.name()) && !cordons.containsKey(pod.name());
            if (free && claimable > 0 && random.nextBoolean()) {
                claimable--;
                secondsLeft.put(pod.name(), random.nextInt(2, LONGEST_JOB));
            }
        }
    }

    private QueueObservation read() {
        secondsLeft.keySet().forEach(pod -> lastBusy.put(pod, now));
        Map<String, HeldWork> held = secondsLeft.keySet().stream()
                .collect(Collectors.toMap(pod -> pod, pod -> new HeldWork(1, "of-" + pod, now)));
        return new QueueObservation.Read(new Demand(claimable, held.size(), 0), held, Map.copyOf(cordons), Set.of());
    }
}
