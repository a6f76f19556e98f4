package io.ringrift.agent.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.relay.Routing.Probe;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** One agent's routing on a simulated network, with random delays and random moments for the faults. */
class RoutingTest {
    private static final String LEADER = "leader";

    @Test
    void aCutIsBypassedWithinTwoSecondsReportedAndLeftWhenItHeals() {
        forEachSeed(network -> {
            network.cut.add(LEADER);
            network.run(1_700);
            assertThat(network.routing.relay(LEADER)).isPresent();
            assertThat(network.broken()).isEmpty();
            network.run(6_000);
            assertThat(network.broken()).containsExactly(LEADER);

            network.cut.clear();
            network.run(5_500);
            assertThat(network.routing.relay(LEADER)).isEmpty();
            assertThat(network.broken()).isEmpty();
            assertThat(network.reroutes).isEqualTo(2);
        });
    }

    @Test
    void aLostRelayIsReplacedAndTheFaultStays() {
        forEachSeed(network -> {
            network.cut.addAll(Set.of(LEADER, "a"));
            network.run(8_000);
            network.cut.add(network.routing.relay(LEADER).orElseThrow());
            network.run(3_300);

            assertThat(network.routing.relay(LEADER).orElseThrow()).isNotIn(network.cut);
            assertThat(network.broken()).containsExactly(LEADER);
        });
    }

    @Test
    void theSearchBeginsAsSoonAsASuspicionEnds() {
        forEachSeed(network -> {
            network.cut.add(LEADER);
            network.suspected = true;
            network.run(1_300);
            network.suspected = false;
            network.run(600);

            assertThat(network.routing.relay(LEADER)).isPresent();
        });
    }

    @Test
    void aPausedPeerCausesNoDetour() {
        forEachSeed(network -> {
            network.pausedUntil = network.now + network.random.nextInt(1_900);
            network.run(10_000);

            assertThat(network.reroutes).isZero();
        });
    }

    @Test
    void aPeerThatWakesAsTheProbesTimeOutCausesNoDetour() {
        forEachSeed(network -> {
            network.pausedUntil = Integer.MAX_VALUE;
            while (network.probes.isEmpty()) {
                network.run(10);
            }
            // The probes through relays start 300 ms later, and time out after 1,500 ms.
            network.pausedUntil = network.now + 1_700 + network.random.nextInt(100);
            network.run(10_000);

            assertThat(network.reroutes).isZero();
        });
    }

    @Test
    void aDeadPeerIsProbedRarelyAndThenForgotten() {
        forEachSeed(network -> {
            network.pausedUntil = Integer.MAX_VALUE;
            network.run(60_000);
            assertThat(network.probes).hasSizeLessThan(75);
            assertThat(network.reroutes).isZero();

            network.alive = false;
            network.run(40_000);
            assertThat(network.routing.nextDeadline()).isEmpty();
        });
    }

    @Test
    void aLargeClusterTriesOneRelayFirstAndMoreIfThatFails() {
        forEachSeed(network -> {
            network.paced = true;
            network.cut.addAll(Set.of(LEADER, "a", "b"));
            network.run(1_400);
            assertThat(network.probes)
                    .filteredOn(probe -> probe.relay().isPresent())
                    .hasSize(1);

            network.run(5_000);
            assertThat(network.routing.relay(LEADER)).contains("c");
        });
    }

    @Test
    void promptAnswersCostNoProbes() {
        Network network = new Network(0);
        network.request(LEADER, false);
        network.run(60_000);

        assertThat(network.probes).isEmpty();
    }

    @Test
    void searchesAndDetoursAreLimited() {
        Network network = new Network(0);
        IntStream.range(0, 200).forEach(i -> network.cut.add("m-" + i));
        network.cut.forEach(peer -> network.request(peer, false));
        network.run(500);
        assertThat(network.probes).hasSize(Routing.MAX_SEARCHES);
        network.run(15_000);
        assertThat(network.broken()).hasSize(Routing.MAX_DETOURS);
    }

    private static void forEachSeed(Consumer<Network> scenario) {
        long first = Long.getLong("ringrift.seed", 0);
        LongStream.range(first, first + 200).forEach(seed -> {
            Network network = new Network(seed);
            network.request(LEADER, seed % 2 == 0);
            network.run(network.random.nextInt(3_000));
            network.probes.clear();
            try {
                scenario.accept(network);
            } catch (AssertionError failure) {
                throw new AssertionError("seed " + seed + ": " + failure.getMessage(), failure);
            }
        });
    }

    /** Times are milliseconds. */
    private static final class Network implements Topology {
        private final Random random;
        private final Routing routing;
        private final Set<String> cut = new HashSet<>();
        private final List<Probe> probes = new ArrayList<>();
        private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::at));
        private long now;
        private long pausedUntil;
        private boolean alive = true;
        private boolean suspected;
        private boolean paced;
        private int reroutes;

        private record Event(long at, Runnable action) {}

        Network(long seed) {
            random = new Random(seed);
            routing = new Routing(this, random);
        }

        /** Sends one request after another while the peer lives. */
        void request(String peer, boolean longPoll) {
            Optional<String> relay = routing.relay(peer);
            routing.sent(peer, longPoll, time());
            long wait = longPoll ? 30_000 : 0;
            send(relay.orElse(peer), wait, wait + 2_000, answered -> {
                routing.ended(peer, answered && relay.isEmpty(), time());
                if (alive) {
                    request(peer, longPoll);
                }
            });
        }

        private void send(String firstHop, long wait, long timeout, Consumer<Boolean> outcome) {
            long answerAt = Math.max(now + wait, pausedUntil) + 1 + random.nextInt(100);
            boolean answered = !cut.contains(firstHop) && answerAt < now + timeout;
            events.add(new Event(
                    answered ? answerAt : now + timeout, () -> outcome.accept(answered && now >= pausedUntil)));
        }

        void run(long millis) {
            for (long end = now + millis; now < end; now += 10) {
                while (!events.isEmpty() && events.peek().at <= now) {
                    events.poll().action.run();
                }
                routing.tick(time()).forEach(this::carryOut);
            }
        }

        private void carryOut(Routing.Effect effect) {
            if (effect instanceof Probe probe) {
                probes.add(probe);
                send(
                        probe.relay().orElse(probe.peer()),
                        0,
                        Routing.PROBE_TIMEOUT.toMillis(),
                        answered -> routing.probed(probe, answered, time()).forEach(this::carryOut));
            } else {
                reroutes++;
            }
        }

        List<String> broken() {
            return routing.broken(time());
        }

        private Duration time() {
            return Duration.ofMillis(now);
        }

        @Override
        public boolean isTarget(String peer) {
            return alive;
        }

        @Override
        public List<String> relays(String peer) {
            return suspected ? List.of() : List.of("a", "b", "c");
        }

        @Override
        public boolean isPaced() {
            return paced;
        }

        @Override
        public Duration overdue() {
            return ViewTopology.OVERDUE;
        }

        @Override
        public Duration quiet() {
            return ViewTopology.QUIET;
        }
    }
}
