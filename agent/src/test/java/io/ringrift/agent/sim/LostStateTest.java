package io.ringrift.agent.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.ringrift.agent.config.AgentConfig.KnownState;
import io.ringrift.agent.config.AgentConfig.LostState;
import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import io.ringrift.agent.coordinator.AgentView.RaftPeer;
import io.ringrift.agent.coordinator.AgentView.RaftView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Three voters, all of which start again, with disks or without. */
@Tag("simulation")
class LostStateTest {
    private static final List<String> VOTERS = List.of("node-0", "node-1", "node-2");
    private static final Duration LONG = Duration.ofSeconds(40);
    private static final String SINCE = "2026-01-02T03:04:05Z";

    private Simulation simulation = new Simulation(1, VOTERS.size());

    @Test
    void whereAllDisksAreGoneItIsSaidBeforeSomebodyActsAndGoesOnWhenThatIsNoted() {
        String group = found();
        know(new KnownState(Optional.of(group), Optional.empty()));
        startAgain(VOTERS.size());
        simulation.runFor(Duration.ofSeconds(5));

        assertThat(acting()).as("%s", simulation.raft).isZero();
        assertThat(views()).allSatisfy(view -> {
            assertThat(view.lostState()).contains(new LostState(group, Optional.empty()));
            assertThat(view.message()).hasValueSatisfying(why -> assertThat(why).startsWith("Data loss: "));
            assertThat(view.dataLost())
                    .as("a majority that is gone is another matter")
                    .isFalse();
        });

        Optional<LostState> noted = Optional.of(new LostState(group, Optional.of(SINCE)));
        know(new KnownState(Optional.empty(), noted));
        simulation.nodes.forEach(simulation::reconfigure);
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(acting()).as("%s", simulation.raft).isOne();
        assertThat(groups()).hasSize(1).doesNotContain(group);
        assertThat(views()).extracting(RaftView::lostState).containsOnly(noted);
    }

    @Test
    void whereNobodyNotesItTheyGoOnByThemselvesAndGoOnToSayIt() {
        String group = found();
        know(new KnownState(Optional.of(group), Optional.empty()));
        startAgain(VOTERS.size());
        simulation.runFor(Duration.ofSeconds(30));

        assertThat(acting()).as("%s", simulation.raft).isOne();
        assertThat(views())
                .extracting(RaftView::lostState)
                .containsOnly(Optional.of(new LostState(group, Optional.empty())));
    }

    @Test
    void whoHasTheDisksHasLostNothing() {
        String group = found();
        know(new KnownState(Optional.of(group), Optional.empty()));
        startAgain(0);
        simulation.runFor(Duration.ofSeconds(5));

        assertThat(acting()).as("%s", simulation.raft).isOne();
        assertThat(groups()).containsOnly(group);
        assertThat(views()).extracting(RaftView::lostState).containsOnly(Optional.empty());
    }

    /** Pods whose work ends at different times: the last one still tells the first that return of its group. */
    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15, 16, 17, 18, 19, 20})
    void whereDisksGoOneAfterTheOtherItIsTheSame(long seed) {
        simulation = new Simulation(seed, VOTERS.size());
        String group = found();
        know(new KnownState(Optional.of(group), Optional.empty()));
        var random = new SplittableRandom(seed);
        Duration last = Duration.ofMillis(random.nextInt(40_000));
        simulation.nodes.forEach(node -> simulation.after(node.index < 2 ? Duration.ZERO : last, () -> {
            simulation.crash(node);
            simulation.raft.wipe(node);
            simulation.after(Duration.ofMillis(random.nextInt(5_000)), () -> simulation.start(node, true));
        }));
        simulation.runFor(Duration.ofSeconds(90));

        assertThat(acting()).as("%s", simulation.raft).isOne();
        assertThat(groups()).as("%s", simulation.raft).hasSize(1);
        assertThat(views()).noneMatch(RaftView::dataLost);
    }

    @Test
    void whereAMajorityIsGoneNobodyGoesOnByItself() {
        know(new KnownState(Optional.of(found()), Optional.empty()));
        startAgain(2);
        simulation.runFor(LONG);

        assertThat(acting()).as("%s", simulation.raft).isZero();
        assertThat(views()).allMatch(RaftView::dataLost);
        assertThat(views()).extracting(RaftView::lostState).containsOnly(Optional.empty());
    }

    /** The remaining voter cannot know whether the other two committed entries without it. */
    @Test
    void aMajorityLostBeforeTheFirstEntryIsReportedAndCanBeRecovered() {
        know(KnownState.NONE);
        simulation.nodes.forEach(node -> simulation.start(node, false));
        while (views().getLast().peer().flatMap(RaftPeer::group).isEmpty()) {
            assertThat(simulation.now()).isLessThan(LONG);
            simulation.runFor(Duration.ofMillis(1));
        }
        assertThat(simulation.raft.log(simulation.nodes.getLast()).size()).isZero();
        startAgain(2);
        simulation.runFor(LONG);
        assertThat(acting()).as("%s", simulation.raft).isZero();
        assertThat(views()).allMatch(RaftView::dataLost);

        simulation.settings = (node, config) ->
                config.modes(MembershipMode.HTTP, ConsensusMode.RAFT).raft(true, VOTERS, 1);
        simulation.nodes.forEach(simulation::reconfigure);
        simulation.runFor(LONG);
        assertThat(acting()).as("%s", simulation.raft).isOne();
        assertThat(views()).noneMatch(RaftView::dataLost);
    }

    private String found() {
        simulation.check = new Safety(simulation)::check;
        know(KnownState.NONE);
        simulation.nodes.forEach(node -> simulation.start(node, false));
        simulation.runFor(LONG);
        assertThat(acting()).isOne();
        assertThat(groups()).hasSize(1);
        return groups().getFirst();
    }

    private void know(KnownState state) {
        simulation.settings = (node, config) -> config.modes(MembershipMode.HTTP, ConsensusMode.RAFT)
                .raft(true, VOTERS, 0)
                .known(state);
    }

    /** All at once, the first of them with new disks. */
    private void startAgain(int wiped) {
        simulation.nodes.forEach(simulation::crash);
        simulation.nodes.subList(0, wiped).forEach(simulation.raft::wipe);
        simulation.nodes.forEach(node -> simulation.start(node, false));
    }

    private long acting() {
        return simulation.acting().size();
    }

    private List<RaftView> views() {
        return simulation.nodes.stream()
                .map(node -> node.core.view(simulation.now()).raft())
                .toList();
    }

    private List<String> groups() {
        return views().stream()
                .flatMap(view -> view.peer().flatMap(RaftPeer::group).stream())
                .distinct()
                .toList();
    }
}
