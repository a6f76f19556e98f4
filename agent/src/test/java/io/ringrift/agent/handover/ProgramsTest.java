package io.ringrift.agent.handover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.handover.Handover.Cause;
import io.ringrift.agent.succession.Succession;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Three members, of which a leads at first. Time passes in steps of half a second. */
class ProgramsTest {
    private static final Duration STEP = Duration.ofMillis(500);

    private final Map<String, Programs> agents = new LinkedHashMap<>();
    private final List<Client> clients = new ArrayList<>();
    private final List<String> moves = new ArrayList<>();
    private Set<String> voters = Set.of("a", "b", "c");
    private boolean byRaft;
    private boolean follows = true;
    private boolean elects = true;
    private String leader = "a";
    private Duration now = Duration.ZERO;
    private Duration zero = Duration.ZERO;
    private int ids;

    ProgramsTest() {
        Stream.of("a", "b", "c").forEach(member -> agents.put(member, new Programs()));
    }

    private final class Client {
        final String member;
        final Optional<String> name;
        final String task = "task-" + ids++;
        boolean frozen;
        boolean failsIfLeading;

        Client(String member, String name) {
            this.member = member;
            this.name = Optional.ofNullable(name);
            clients.add(this);
        }

        void renew() {
            agents.get(member).renewed(new Renewal(task, name, failsIfLeading && leader.equals(member), this), now);
        }

        void kill() {
            clients.remove(this);
            agents.get(member).closed(this, now);
        }

        /** The clients close the connection of their renewals first. */
        void release(TaskEnd end) {
            kill();
            agents.get(member).released(task, end, now);
        }
    }

    @Test
    void aKilledProgramLosesTheLeadershipAfterThreeSeconds() {
        everywhere("x");
        client("a", "x").kill();
        run(600);

        assertThat(moves).containsExactly("3.0 c");
    }

    @ParameterizedTest
    @EnumSource
    void soDoesOneThatIsReleasedForGood(TaskEnd end) {
        everywhere("x");
        Client ended = client("a", "x");
        ended.release(end);
        ended.renew();
        run(60);

        assertThat(moves).containsExactly("3.0 c");
    }

    @Test
    void aStallOfEightSecondsMovesNothingAndAFreezeDoes() {
        everywhere("x");
        client("a", "x").frozen = true;
        run(8);
        client("a", "x").frozen = false;
        run(2);
        client("a", "x").frozen = true;
        run(60);

        assertThat(moves).containsExactly("20.0 c");
    }

    @Test
    void oneOfTwoProgramsDoesNotVouchForTheOther() {
        everywhere("x", "y");
        client("c", "x").kill();
        client("a", "y").kill();
        run(600);

        assertThat(moves).containsExactly("3.0 b");
    }

    @Test
    void tasksWithoutANameCountEach() {
        everywhere(null, null);
        client("a", null).release(TaskEnd.FINISHED);
        new Client("a", null);
        run(60);
        assertThat(moves).isEmpty();

        client("a", null).kill();
        run(60);
        assertThat(moves).containsExactly("63.0 c");
    }

    @Test
    void aCrashLoopCountsEvenIfEachRestartIsQuick() {
        everywhere("x");
        for (int crash = 0; crash < 6; crash++) {
            restart("a", "x", 1);
            run(8);
        }

        assertThat(moves).containsExactly("28.5 c");
    }

    @Test
    void replacedWorkersAndNewNamesMoveNothing() {
        everywhere("x", "x");
        for (int replaced = 0; replaced < 20; replaced++) {
            restart("a", "x", 5);
            run(1);
        }
        for (String member : List.of("c", "b", "a")) {
            client(member, "x").kill();
            client(member, "x").kill();
            run(2);
            new Client(member, "renamed");
            run(60);
        }
        restart("a", "renamed", 2);
        run(600);

        assertThat(moves).isEmpty();
        assertThat(stopped()).isEmpty();
    }

    @Test
    void aConnectionForEachRequestIsNoCrash() {
        everywhere("x");
        run(120, (member, second) -> agents.get(member).closed(client(member, "x"), now));
        assertThat(moves).isEmpty();

        client("a", "x").kill();
        run(10, (member, second) -> {
            if (!member.equals("a")) {
                agents.get(member).closed(client(member, "x"), now);
            }
        });
        assertThat(moves).containsExactly("123.0 c");
    }

    @Test
    void theLeaderStaysIfEachMemberLacksAnotherProgram() {
        everywhere("x", "y");
        client("a", "x").kill();
        run(1);
        client("b", "y").kill();
        client("c", "y").frozen = true;
        run(600);

        assertThat(moves).isEmpty();
        assertThat(stopped()).contains(Cause.ENDED);
    }

    @Test
    void programsThatStartLateHaveHalfAMinute() {
        run(100);
        new Client("b", "x");
        run(28);
        new Client("a", "x");
        run(100);
        assertThat(moves).isEmpty();
        assertThat(stopped()).isEmpty();

        zero = now;
        new Client("b", "y");
        run(100);
        assertThat(moves).containsExactly("32.5 b");
    }

    @Test
    void aLeaderWhoseProgramDiedAsAStandbyHandsOverAtOnce() {
        everywhere("x");
        client("b", "x").kill();
        run(3_600);
        zero = now;
        leader = "b";
        run(10);

        assertThat(moves).containsExactly("0.5 c");
    }

    @Test
    void aFunctionThatFailsEverywhereIsTriedOnceAndThenMovesOnceInTenMinutes() {
        everywhere("x", "healthy");
        agents.keySet().forEach(member -> client(member, "x").failsIfLeading = true);
        run(1_500);

        assertThat(moves).containsExactly("0.5 c", "1.0 b", "601.0 a", "1201.0 c");
        assertThat(stopped()).contains(Cause.FAILING);
    }

    @Test
    void failuresThatAreOverDoNotDelayTheNextHandover() {
        everywhere("x", "healthy");
        agents.keySet().forEach(member -> client(member, "x").failsIfLeading = true);
        run(60);
        clients.forEach(client -> client.failsIfLeading = false);
        run(1);
        client("b", "x").kill();
        run(60);

        assertThat(moves).containsExactly("0.5 c", "1.0 b", "64.0 a");
    }

    @Test
    void deathsBesideAHealthyFunctionAreSlowedDownToo() {
        everywhere("x", "healthy");
        killEachLeader(25);

        assertThat(moves)
                .as("at most two for each death, and one for each crash loop")
                .hasSizeBetween(5, 9);
    }

    @Test
    void nothingIsSlowedDownIfNothingElseRuns() {
        everywhere("x");
        killEachLeader(20);

        assertThat(moves).hasSize(20);
    }

    @Test
    void theOperatorIsToldThatTheAgentWaits() {
        everywhere("x");
        agents.keySet().forEach(member -> client(member, "x").failsIfLeading = true);
        run(10);

        assertThat(agents.get(leader).summary(now)).isEqualTo("failing");
        assertThat(agents.get("a").summary(now)).isEqualTo("asking");
    }

    @Test
    void aVoterIsPreferredAndUnderRaftRequired() {
        voters = Set.of("a", "b");
        everywhere("x");
        client("a", "x").kill();
        run(10);
        byRaft = true;
        client("b", "x").kill();
        run(60);

        assertThat(moves).containsExactly("3.0 b");
        assertThat(stopped()).contains(Cause.ENDED);
    }

    @Test
    void handoversThatFailAreRepeatedEverMoreSlowly() {
        elects = false;
        everywhere("x");
        client("a", "x").kill();
        run(40);

        assertThat(moves).containsExactly("3.0 c", "3.5 b", "5.0 c", "7.5 b", "13.0 c", "23.5 b");
    }

    @Test
    void aLeaderThatNeedsOnlyItsAgentStaysAndIsReported() {
        follows = false;
        everywhere("x");
        client("a", "x").kill();
        run(600);

        assertThat(moves).isEmpty();
        assertThat(stopped()).contains(Cause.ENDED);
    }

    @Test
    void aProgramThatPollsHasHalfAMinuteAndAScriptCountsForNothing() {
        agents.get("b").polled(false, now);
        run(100);
        assertThat(stopped()).isEmpty();

        zero = now;
        run(100, (member, second) -> {
            if (member.equals("c") || (member.equals("a") && second <= 110)) {
                agents.get(member).polled(member.equals(leader), now);
            }
        });
        assertThat(moves).containsExactly("41.0 c");
    }

    @Test
    void aPollBesideATaskDoesNotVouchForIt() {
        everywhere("x");
        client("a", "x").kill();
        run(10, (member, second) -> agents.get("a").polled(true, now));

        assertThat(moves).containsExactly("3.0 c");
    }

    @Test
    void codeThatHasDiedEverywhereIsReportedUntilItIsBack() {
        everywhere("x");
        List.copyOf(clients).forEach(Client::kill);
        run(15);
        assertThat(stopped()).isEmpty();
        run(3_600);
        assertThat(stopped()).contains(Cause.ENDED);
        assertThat(agents.get("a").summary(now)).isEqualTo("silent");

        everywhere("renamed");
        assertThat(stopped()).isEmpty();
        assertThat(moves).isEmpty();
    }

    @Test
    void workThatHasFinishedOrWasStartedByHandIsNotReported() {
        everywhere("migration");
        List.copyOf(clients).forEach(client -> client.release(TaskEnd.FINISHED));
        run(600);
        assertThat(stopped()).isEmpty();

        everywhere("x");
        Client byHand = new Client("a", "shell");
        run(60);
        byHand.kill();
        run(600);
        assertThat(stopped()).isEmpty();
        assertThat(moves).isEmpty();
    }

    @Test
    void theNumberOfTasksIsLimited() {
        for (int i = 0; i < 10 * Succession.TASK_LIMIT; i++) {
            new Client("a", null).renew();
        }

        assertThat(agents.get("a").report(now).expected()).isEqualTo(Succession.TASK_LIMIT);
    }

    private void killEachLeader(int times) {
        for (int i = 0; i < times; i++) {
            restart(leader, "x", 10);
            run(10);
        }
    }

    private void restart(String member, String name, int afterSeconds) {
        client(member, name).kill();
        run(afterSeconds);
        new Client(member, name);
    }

    private void everywhere(String... names) {
        agents.keySet().forEach(member -> Stream.of(names).forEach(name -> new Client(member, name)));
        run(60);
        zero = now;
    }

    private Client client(String member, String name) {
        return clients.stream()
                .filter(client -> client.member.equals(member) && client.name.equals(Optional.ofNullable(name)))
                .findFirst()
                .orElseThrow();
    }

    private Optional<Cause> stopped() {
        return agents.get(leader).stoppedCode();
    }

    private void run(int seconds) {
        run(seconds, (member, second) -> {});
    }

    private void run(int seconds, BiConsumer<String, Long> afterRenewals) {
        for (int step = 0; step < 2 * seconds; step++) {
            now = now.plus(STEP);
            clients.stream().filter(client -> !client.frozen).forEach(Client::renew);
            agents.keySet().forEach(member -> afterRenewals.accept(member, now.toSeconds()));
            others(leader)
                    .forEach(member ->
                            agents.get(leader).heard(member, agents.get(member).report(now), now));
            agents.keySet().stream()
                    .flatMap(member -> agents.get(member).tick(view(member), now).stream())
                    .toList()
                    .forEach(this::handOver);
        }
    }

    private void handOver(Handover handover) {
        moves.add(now.minus(zero).toMillis() / 1e3 + " " + handover.to());
        agents.get(handover.to()).offered(handover.attempts(), now);
        if (elects) {
            leader = handover.to();
        } else {
            agents.get(leader).notElected(handover.to(), now);
        }
    }

    private Candidates view(String member) {
        boolean leads = member.equals(leader);
        return new Candidates(member, leads, leads && follows, Set.copyOf(others(member)), voters, byRaft);
    }

    private List<String> others(String member) {
        return agents.keySet().stream().filter(other -> !other.equals(member)).toList();
    }
}
