package io.ringrift.agent.succession;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.succession.Succession.Notice;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three agents in virtual time. At first, a has led for a minute, and its task "old" runs. */
class SuccessionTest {
    private static final Duration GRACE = Duration.ofSeconds(5);
    private static final Duration STEP = Duration.ofMillis(100);

    private final Map<String, Succession> agents =
            new TreeMap<>(Map.of("a", new Succession(), "b", new Succession(), "c", new Succession()));
    private final Map<String, String> tasks = new TreeMap<>();
    private final Map<String, String> names = new TreeMap<>();
    private Duration now = Duration.ZERO;
    private String leader;
    private long epoch;
    private List<String> cutOff = List.of();
    private boolean oldClientAtA;

    @BeforeEach
    void begin() {
        tasks.put("old", "a");
        tasks.put("next", "b");
        elect("a");
        assertThat(secondsUntilStartOf("old")).isEqualTo(8);
        pass(60);
    }

    @Test
    void aPollWithATaskMayStartOnceTheOthersAreQuietAndLeavesRoomForRealTasks() {
        Succession agent = new Succession();
        Duration grace = Duration.ofSeconds(5);
        var leads = new Leadership(Optional.of("b"), 2, Optional.of(Leadership.Source.BULLY));
        agent.observe(leads, 2, true, Duration.ofSeconds(100));
        agent.inherit(2, Duration.ofSeconds(3), Duration.ofSeconds(100));

        assertThat(agent.poll("first", grace, Duration.ofSeconds(104))).isFalse();
        assertThat(agent.poll("first", grace, Duration.ofSeconds(105))).isTrue();
        assertThat(agent.poll("restarted", grace, Duration.ofSeconds(112))).isFalse();
        assertThat(agent.poll("restarted", grace, Duration.ofSeconds(113))).isTrue();

        for (int i = 0; i < Succession.TASK_LIMIT; i++) {
            agent.poll("flood-" + i, grace, Duration.ofSeconds(114));
        }
        assertThat(agent.renew("real", grace, Duration.ofSeconds(114))).isTrue();
        assertThat(agent.poll("restarted", grace, Duration.ofSeconds(115))).isFalse();
    }

    @Test
    void theSuccessorStartsWhenAllFunctionsOfItsPredecessorHaveEnded() {
        tasks.put("other", "a");
        pass(1);
        elect("b");
        release("old");
        pass(4);
        assertThat(mayStart("next")).isFalse();

        release("other");
        assertThat(secondsUntilStartOf("next")).isZero();
    }

    @Test
    void aNamePassesOnAfterTheFullWaitAndDoesNotReturnToItsSilentHolder() {
        names.putAll(Map.of("old", "scheduler", "twin", "scheduler", "other", "reports"));
        tasks.putAll(Map.of("twin", "a", "other", "a"));
        pass(20);
        assertThat(leadingAtA()).containsExactly("old", "other");

        release("other");
        tasks.remove("old");
        assertThat(secondsUntilStartOf("twin")).isEqualTo(8);
        tasks.put("old", "a");
        pass(20);
        assertThat(leadingAtA()).containsExactly("twin");

        release("twin");
        assertThat(secondsUntilStartOf("old")).isZero();
    }

    @Test
    void aSilentTaskKeepsItsNameForALongGrace() {
        agents.get("a").renew("slow", Optional.of("scheduler"), Duration.ofMinutes(1), now);
        agents.get("a").answer("slow", now);
        pass(30);
        names.put("twin", "scheduler");
        tasks.put("twin", "a");
        pass(30);
        assertThat(leadingAtA()).doesNotContain("twin");
        pass(3);
        assertThat(leadingAtA()).contains("twin");
    }

    @Test
    void onlyLiveTasksAreDuplicates() {
        tasks.remove("old");
        tasks.put("restarted", "a");
        pass(1);
        assertThat(agents.get("a").duplicates("restarted", now)).isZero();

        tasks.put("twin", "a");
        pass(3);
        assertThat(agents.get("a").duplicates("restarted", now)).isOne();
    }

    @Test
    void tasksOfOneProcessAreNoDuplicates() {
        tasks.remove("old");
        tasks.put("reports.one", "a");
        tasks.put("invoices.one", "a");
        pass(3);
        assertThat(agents.get("a").duplicates("reports.one", now)).isZero();

        tasks.put("reports.two", "a");
        pass(3);
        assertThat(agents.get("a").duplicates("reports.one", now)).isOne();
    }

    @Test
    void aLiveOldClientKeepsTheFullWait() {
        oldClientAtA = true;
        release("old");
        elect("b");
        assertThat(secondsUntilStartOf("next")).isEqualTo(8);
    }

    @Test
    void aKilledProcessCountsFromItsLastRequest() {
        tasks.remove("old");
        pass(5);
        elect("b");
        assertThat(secondsUntilStartOf("next")).isBetween(2.8, 3.0);
    }

    @Test
    void aLostLeaderCostsTheFullWait() {
        cutOff = List.of("a");
        release("old");
        elect("b");
        assertThat(secondsUntilStartOf("next")).isEqualTo(8);
    }

    @Test
    void afterTwoQuickMovesTheThirdWaitsForTheFirst() {
        tasks.put("third", "c");
        elect("b");
        pass(0.5);
        elect("c");
        release("next");
        pass(3.5);
        assertThat(mayStart("third")).isFalse();

        release("old");
        assertThat(secondsUntilStartOf("third")).isLessThan(0.3);
    }

    @Test
    void noNoticePassesOverALeaderThatHadTimeToStart() {
        release("old");
        cutOff = List.of("a");
        elect("c");
        pass(10);
        cutOff = List.of("c");
        elect("b");
        assertThat(secondsUntilStartOf("next")).isEqualTo(8);
    }

    @Test
    void aShortTermThatItsPredecessorMissedSendsNoNotice() {
        release("old");
        tasks.put("third", "c");
        tasks.remove("next");
        cutOff = List.of("a");
        elect("b");
        pass(0.5);
        cutOff = List.of("b");
        elect("c");
        assertThat(secondsUntilStartOf("third")).isZero();
        pass(1);

        // b has missed c, whose function runs.
        cutOff = List.of("c");
        tasks.put("again", "a");
        elect("a");
        assertThat(secondsUntilStartOf("again")).isEqualTo(8);
    }

    @Test
    void aNodeThatTakesANewEpochSucceedsItself() {
        elect("a");
        tasks.put("again", "a");
        pass(1);
        assertThat(mayStart("again")).isFalse();

        release("old");
        assertThat(secondsUntilStartOf("again")).isZero();
    }

    @Test
    void aRestartedProcessWaitsForTheOneBeforeIt() {
        tasks.remove("old");
        tasks.put("restarted", "a");
        assertThat(secondsUntilStartOf("restarted")).isBetween(7.8, 8.0);
    }

    @Test
    void aRequestThatTheReleaseOvertookGrantsNothing() {
        Succession agent = agents.get("a");
        agent.release("late", now);
        agent.renew("late", GRACE, now);
        assertThat(agent.answer("late", now).leads()).isFalse();
    }

    @Test
    void theTableIsBoundedAndEmptiesItself() {
        Succession agent = agents.get("c");
        for (int i = 0; i < Succession.TASK_LIMIT; i++) {
            assertThat(agent.renew("task-" + i, GRACE, now)).isTrue();
        }
        assertThat(agent.renew("more", GRACE, now)).isFalse();
        assertThat(agent.renew("more", GRACE, now.plusSeconds(10))).isTrue();
    }

    private void elect(String next) {
        leader = next;
        epoch += 2;
        step();
    }

    private void release(String task) {
        agents.get(tasks.remove(task)).release(task, now);
    }

    private List<String> leadingAtA() {
        return tasks.keySet().stream()
                .filter(task -> agents.get("a").answer(task, now).leads())
                .toList();
    }

    private boolean mayStart(String task) {
        return agents.get(tasks.get(task)).answer(task, now).mayStart();
    }

    private double secondsUntilStartOf(String task) {
        Duration began = now;
        step();
        while (!mayStart(task) && now.minus(began).toSeconds() < 60) {
            pass(0.1);
        }
        return now.minus(began).toMillis() / 1000.0;
    }

    private void pass(double seconds) {
        for (long i = Math.round(seconds * 10); i > 0; i--) {
            now = now.plus(STEP);
            step();
        }
    }

    private void step() {
        agents.forEach((name, agent) -> {
            boolean knows = !cutOff.contains(name);
            Leadership seen = knows
                    ? new Leadership(Optional.of(leader), epoch, Optional.of(Leadership.Source.RAFT))
                    : Leadership.none(0);
            agent.observe(seen, 0, knows && name.equals(leader), now);
        });
        tasks.forEach((task, name) -> {
            agents.get(name).renew(task, Optional.ofNullable(names.get(task)), GRACE, now);
            agents.get(name).answer(task, now);
        });
        if (oldClientAtA) {
            agents.get("a").heardUntracked(now);
        }
        agents.values().forEach(agent -> agent.takeNotice(now).ifPresent(this::deliver));
    }

    private void deliver(Notice notice) {
        agents.get(notice.successor()).inherit(notice.epoch(), notice.quietFor(), now);
    }
}
