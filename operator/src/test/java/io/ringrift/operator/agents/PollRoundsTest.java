package io.ringrift.operator.agents;

import static org.assertj.core.api.Assertions.assertThat;

import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.agents.PollRounds.Agent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PollRoundsTest {
    private static final Set<String> FIVE = Set.of("0", "1", "2", "3", "4");

    private final PollRounds pollRounds = new PollRounds(Duration.ofSeconds(2), 20, 50);
    private final List<ResourceID> settled = new ArrayList<>();
    private Duration now = Duration.ofDays(3);

    @Test
    void connectionsAreKeptWhileDozensOfClustersChangeButNotForAll() {
        var busy = new PollRounds(Duration.ofSeconds(5), 8, 20);
        for (int agents = 5; agents <= PollRounds.MOST_CONNECTED + 5; agents += 5) {
            busy.follow(cluster(agents), Set.of("a", "b", "c", "d", "e"));
            busy.stir(cluster(agents), Duration.ZERO);

            assertThat(busy.keepsConnections(cluster(5))).isEqualTo(agents <= PollRounds.MOST_CONNECTED);
        }
    }

    @Test
    void fewAgentsAreAskedOnceInAPeriodEvenlySpread() {
        pollRounds.follow(cluster(0), FIVE);
        pollRounds.next(now);
        Map<Agent, List<Duration>> asked = run(Duration.ofSeconds(20));
        assertThat(asked).hasSize(5);
        assertThat(asked.values()).allSatisfy(times -> assertThat(times).hasSize(10));
        assertThat(asked.values().stream().flatMap(List::stream).distinct())
                .as("no two at the same moment")
                .hasSize(50);
    }

    @Test
    void manyAgentsShareOneBudget() {
        for (int number = 0; number < 1_000; number++) {
            pollRounds.follow(cluster(number), FIVE);
        }
        pollRounds.next(now);
        Map<Agent, List<Duration>> asked = run(Duration.ofSeconds(250));
        assertThat(asked).as("everybody's turn comes").hasSize(5_000);
        assertThat(asked.values()).allSatisfy(times -> assertThat(times).hasSize(1));
    }

    @Test
    void whereSomethingHappensAgentsAreAskedOftenForAWhile() {
        for (int number = 0; number < 1_000; number++) {
            pollRounds.follow(cluster(number), FIVE);
        }
        pollRounds.next(now);
        pollRounds.stir(cluster(7), now);
        assertThat(pollRounds.isClose(cluster(7))).isTrue();
        assertThat(pollRounds.keepsConnections(cluster(7))).isTrue();
        assertThat(pollRounds.keepsConnections(cluster(8))).isFalse();
        assertThat(run(Duration.ofSeconds(20)).get(new Agent(cluster(7), "3"))).hasSizeBetween(9, 11);

        run(PollRounds.CLOSELY);
        assertThat(pollRounds.isClose(cluster(7))).isFalse();
        assertThat(settled).containsExactly(cluster(7));
        assertThat(run(Duration.ofSeconds(200)).getOrDefault(new Agent(cluster(7), "3"), List.of()))
                .hasSizeLessThan(2);
    }

    @Test
    void aChangeThatIsUnderWayIsWatchedUntilItIsOver() {
        pollRounds.follow(cluster(0), FIVE);
        pollRounds.underWay(cluster(0), true);
        run(Duration.ofMinutes(5));
        assertThat(pollRounds.isClose(cluster(0))).isTrue();
        pollRounds.underWay(cluster(0), false);
        run(Duration.ofSeconds(1));
        assertThat(pollRounds.isClose(cluster(0))).isFalse();
    }

    @Test
    void whoIsGoneIsNotAsked() {
        pollRounds.follow(cluster(0), FIVE);
        pollRounds.follow(cluster(1), FIVE);
        pollRounds.stir(cluster(1), now);
        pollRounds.follow(cluster(0), Set.of("0"));
        pollRounds.forget(cluster(1));
        assertThat(run(Duration.ofSeconds(10))).containsOnlyKeys(new Agent(cluster(0), "0"));
    }

    @Test
    void afterAPauseAgentsAreNotAskedAllAtOnce() {
        for (int number = 0; number < 100; number++) {
            pollRounds.follow(cluster(number), FIVE);
        }
        pollRounds.next(now);
        assertThat(pollRounds.next(now.plus(Duration.ofHours(1)))).hasSize(20);
    }

    private Map<Agent, List<Duration>> run(Duration time) {
        Map<Agent, List<Duration>> asked = new HashMap<>();
        for (Duration end = now.plus(time); now.compareTo(end) < 0; ) {
            now = now.plusMillis(100);
            settled.addAll(pollRounds.settle(now));
            pollRounds
                    .next(now)
                    .forEach(agent -> asked.computeIfAbsent(agent, first -> new ArrayList<>())
                            .add(now));
        }
        return asked;
    }

    private static ResourceID cluster(int number) {
        return new ResourceID("c" + number, "n");
    }
}
