package io.ringrift.operator.disruption;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.operator.api.DrainingPod;
import io.ringrift.operator.api.WorkStatus;
import io.ringrift.operator.node.NodeState;
import io.ringrift.operator.podupdate.RollStep;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class DrainPlannerTest {
    private static final int HOUR = 3600;

    private final SimulatedWorkers cluster = new SimulatedWorkers(5);

    @Test
    void fiveBusyWorkersGetANewTemplateAndNoItemIsInterrupted() {
        cluster.backlog = pod -> 60;
        cluster.run(5);
        cluster.editTemplate();

        cluster.run(240);

        assertThat(cluster.evicted).containsExactlyInAnyOrder("w-0", "w-1", "w-2", "w-3", "w-4");
        assertThat(cluster.interrupted).isEmpty();
        assertThat(cluster.cordoned()).isEmpty();
        assertThat(cluster.plan.watch()).isFalse();
    }

    @Test
    void idlePodsGoFirstAndTheStatusNamesPodWorkAndDeadline() {
        cluster.give("w-4", "train-7", 3 * HOUR);
        cluster.editTemplate();

        cluster.run(120);

        assertThat(cluster.evicted).containsExactly("w-3", "w-2", "w-1", "w-0");
        DrainingPod draining = cluster.status.draining().getFirst();
        assertThat(List.of(draining.pod(), draining.work())).containsExactly("w-4", "train-7");
        assertThat(Instant.parse(draining.deadline()))
                .isEqualTo(Instant.parse(draining.since()).plusSeconds(2 * HOUR));
        assertThat(waitsFor())
                .isEqualTo(
                        "w-4 may finish work item train-7 until " + draining.deadline() + " (spec.work.finishWithin)");
    }

    @Test
    void aRestartedOperatorKeepsTheDeadlineAndEvictsWhenItHasPassed() {
        busyAndWaitedFor();
        WorkStatus before = cluster.status;

        cluster.restartOperator();
        cluster.tick();
        assertThat(cluster.status).isEqualTo(before);

        Instant deadline = Instant.parse(before.draining().getFirst().deadline());
        cluster.run((int) Duration.between(cluster.now, deadline).toSeconds() - 1);
        assertThat(cluster.interrupted).isEmpty();
        cluster.tick();
        assertThat(cluster.interrupted).containsExactly("train-7");
        assertThat(cluster.events)
                .singleElement()
                .satisfies(event -> assertThat(event.message()).contains("w-4", "train-7", "expired"));
    }

    @Test
    void workThatWasTakenWhileTheOperatorWasDownGetsItsFullTime() {
        cluster.give("w-4", "first", 300);
        cluster.editTemplate();
        cluster.run(120);
        cluster.operatorRuns = false;
        cluster.run(2 * HOUR);
        assertThat(cluster.cordoned()).isEmpty();
        cluster.give("w-4", "second", HOUR);

        cluster.operatorRuns = true;
        cluster.restartOperator();
        cluster.run(HOUR + 60);

        assertThat(cluster.interrupted).isEmpty();
        assertThat(cluster.isDone()).isTrue();
    }

    @Test
    void aShorterFinishWithinHurriesTheRoll() {
        busyAndWaitedFor();

        cluster.finishWithin = Optional.of(Duration.ofSeconds(1));
        cluster.tick();

        assertThat(cluster.interrupted).containsExactly("train-7");
    }

    @Test
    void withoutFinishWithinTheBusyPodGoesLastAndIsNotWaitedFor() {
        cluster.finishWithin = Optional.empty();
        cluster.give("w-4", "train-7", HOUR);
        cluster.editTemplate();

        cluster.run(120);

        assertThat(cluster.evicted).containsExactly("w-3", "w-2", "w-1", "w-0", "w-4");
        assertThat(cluster.events)
                .singleElement()
                .satisfies(event -> assertThat(event.message()).contains("set spec.work.finishWithin"));
    }

    @Test
    void aPauseReleasesTheCordonsOfBusyPodsAndAChangeOfStageDoesNot() {
        busyAndWaitedFor();

        cluster.held = Optional.of("waiting for the stage change to finish");
        cluster.run(2);
        assertThat(cluster.cordoned()).isNotEmpty();

        cluster.paused = true;
        cluster.run(2);
        assertThat(cluster.cordoned()).isEmpty();
    }

    @Test
    void aRollThatIsTakenBackReleasesItsCordons() {
        cluster.backlog = pod -> HOUR;
        cluster.editTemplate();
        cluster.run(60);
        assertThat(cluster.cordoned()).containsExactlyInAnyOrder("w-2", "w-3", "w-4");

        cluster.revertTemplate();
        cluster.run(2);

        assertThat(cluster.cordoned()).isEmpty();
        assertThat(cluster.evicted).isEmpty();
    }

    @Test
    void belowRaftNothingWaitsForWork() {
        busyAndWaitedFor();

        cluster.raft = false;
        cluster.tick();

        assertThat(cluster.evicted).contains("w-4");
    }

    @Test
    void anUnreadableQueueIsWaitedOutUntilTheDeadline() {
        cluster.finishWithin = Optional.of(Duration.ofMinutes(1));
        cluster.unreadable = Optional.of("no agent answers");
        cluster.editTemplate();

        cluster.run(60);
        assertThat(cluster.evicted).isEmpty();
        assertThat(waitsFor()).contains("w-4 is kept until", "no agent answers");

        cluster.run(5);
        assertThat(cluster.evicted).containsExactly("w-4");
    }

    @Test
    void aPodThatIsDownIsReplacedAtOnceEvenIfTheQueueIsUnreadable() {
        cluster.unreadable = Optional.of("no agent answers");
        cluster.crash("w-3");
        cluster.editTemplate();

        cluster.run(5);

        assertThat(cluster.evicted).containsExactly("w-3");
    }

    @Test
    void whileTheQueueResumesADrainWaitsOnlyForPodsWhoseAgentRuns() {
        twoJobsAndOneAgentWhileTheQueueResumes();
        cluster.holdDrains = true;
        cluster.toVacate.put("w-3", NodeState.DRAINING);
        cluster.toVacate.put("w-4", NodeState.DRAINING);

        cluster.run(30);

        assertThat(cluster.evicted).containsExactly("w-4");
    }

    @Test
    void whileTheQueueResumesAScaleInWaitsOnlyForPodsWhoseAgentRuns() {
        twoJobsAndOneAgentWhileTheQueueResumes();
        cluster.replicas = 3;

        cluster.run(30);

        assertThat(cluster.pods()).containsExactlyInAnyOrder("w-0", "w-1", "w-2", "w-3");
    }

    private void twoJobsAndOneAgentWhileTheQueueResumes() {
        cluster.give("w-3", "kept", HOUR);
        cluster.give("w-4", "lost", HOUR);
        cluster.crashAgent("w-4");
        cluster.unreadable = Optional.of("Raft has no leader yet");
    }

    @Test
    void aStalledRollGivesItsIdlePodsBack() {
        cluster.brokenTemplate = true;
        cluster.editTemplate();
        cluster.run(60);
        assertThat(cluster.cordoned()).isNotEmpty();

        cluster.stalled = true;
        cluster.run(2);

        assertThat(cluster.claiming()).isEqualTo(4);
    }

    @Test
    void podsThatAUserHasCordonedDoNotCountAsClaiming() {
        cluster.backlog = pod -> HOUR;
        cluster.run(1);
        cluster.cordonedByUser.addAll(List.of("w-0", "w-1", "w-2"));
        cluster.editTemplate();

        cluster.run(300);

        assertThat(cluster.claiming()).isEqualTo(1);
    }

    @Test
    void theOnlyVoterWithoutAVolumeIsNeverCordoned() {
        var single = new SimulatedWorkers(1);
        single.durable = false;
        single.editTemplate();

        single.run(30);

        assertThat(single.claiming()).isEqualTo(1);
    }

    @Test
    @Tag("long")
    void aHundredPodsWithAnHourOfWorkEachTakeHoursAndNotDays() {
        var large = new SimulatedWorkers(100);
        large.backlog = pod -> HOUR;
        large.editTemplate();

        while (!large.isDone() && large.now.isBefore(SimulatedWorkers.START.plusSeconds(3 * HOUR))) {
            large.tick();
            assertThat(large.claiming()).isGreaterThanOrEqualTo(45);
        }

        assertThat(large.isDone()).isTrue();
        assertThat(large.interrupted).isEmpty();
    }

    @Test
    void shortItemsKeepAlmostAllPodsClaiming() {
        var large = new SimulatedWorkers(20);
        large.backlog = pod -> 5;
        large.editTemplate();

        for (int second = 0; second < 600; second++) {
            large.tick();
            assertThat(large.claiming()).isGreaterThanOrEqualTo(17);
        }
        assertThat(large.isDone()).isTrue();
    }

    @Test
    void aScaleInRemovesIdlePodsDownToTheBusyOneAndTheRestWhenItIsDone() {
        var seven = new SimulatedWorkers(7);
        seven.give("w-4", "train-7", 100);
        seven.replicas = 3;

        seven.run(30);
        assertThat(seven.pods()).containsExactlyInAnyOrder("w-0", "w-1", "w-2", "w-3", "w-4");
        assertThat(seven.cordoned()).containsExactlyInAnyOrder("w-3", "w-4");
        assertThat(seven.plan.scaleIn().orElseThrow()).startsWith("w-4 may finish work item train-7 until");

        seven.run(100);
        assertThat(seven.isDone()).isTrue();
        assertThat(seven.interrupted).isEmpty();
        assertThat(seven.cordoned()).isEmpty();
    }

    @Test
    void aScaleInThatIsTakenBackReleasesItsCordons() {
        cluster.give("w-4", "train-7", HOUR);
        cluster.replicas = 3;
        cluster.run(10);

        cluster.replicas = 5;
        cluster.run(2);

        assertThat(cluster.claiming()).isEqualTo(5);
    }

    @Test
    void aScaleInWithoutFinishWithinSaysWhichWorkItInterrupts() {
        cluster.finishWithin = Optional.empty();
        cluster.give("w-4", "train-7", HOUR);
        cluster.replicas = 3;

        cluster.run(10);

        assertThat(cluster.isDone()).isTrue();
        assertThat(cluster.events)
                .singleElement()
                .satisfies(event -> assertThat(event.message()).contains("w-4", "train-7"));
    }

    private void busyAndWaitedFor() {
        cluster.give("w-4", "train-7", 3 * HOUR);
        cluster.editTemplate();
        cluster.run(120);
        assertThat(cluster.cordoned()).containsExactly("w-4");
    }

    private String waitsFor() {
        return ((RollStep.AwaitWork) cluster.step).reason();
    }
}
