package io.ringrift.operator.drill;

import io.ringrift.operator.api.ConsensusMode;
import io.ringrift.operator.api.DrillsStatus;
import io.ringrift.operator.api.Modes;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Clusters;
import io.ringrift.operator.model.Release;
import io.ringrift.operator.observation.AgentReply;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.observation.Reports;
import io.ringrift.operator.rollout.Assignment;
import io.ringrift.operator.rollout.Decision;
import io.ringrift.operator.rollout.HookVerdict;
import io.ringrift.operator.rollout.QueryResults;
import io.ringrift.operator.rollout.RolloutRecord;
import io.ringrift.operator.rollout.Setting;
import io.ringrift.operator.rollout.io.RolloutPlanner;
import io.ringrift.operator.rollout.soak.SoakInput;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;

/** The roll-out and the drill planner with obedient agents. Only the status is kept from one second to the next. */
final class DrilledCluster {
    final RingRiftCluster cluster;
    final List<String> events = new ArrayList<>();
    final List<String> crashes = new ArrayList<>();
    Release release = Release.CURRENT;
    final Set<String> down = new HashSet<>();
    final Map<String, Integer> restarts = new HashMap<>();
    List<String> fallbacks = List.of();
    Optional<HookVerdict> verdict = Optional.empty();
    ProbeResults probes = ProbeResults.NONE;
    Instant now = Instant.parse("2026-01-01T00:00:00Z");
    DrillPlan plan;
    private String leader = "demo-0";
    private long epoch = 7;
    private boolean complete = true;
    private Assignment running;

    DrilledCluster(String spec) {
        cluster = Clusters.cluster(spec);
        cluster.getMetadata().setGeneration(1L);
        until(() -> plan != null && plan.decision().state().healthySince().isPresent());
        pass(20);
    }

    void request(String kind) {
        annotate(kind + " uid=" + cluster.getMetadata().getUid() + " at=" + now);
    }

    void annotate(String text) {
        cluster.getMetadata().setAnnotations(Map.of(DrillRequest.ANNOTATION, text));
        pass(1);
    }

    DrillsStatus drills() {
        return cluster.knownStatus().knownDrills();
    }

    int stage() {
        return cluster.knownStatus().stage();
    }

    void restartOperator() {
        probes = ProbeResults.NONE;
        complete = false;
        pass(1);
        complete = true;
    }

    void finish() {
        until(() -> drills().running().isEmpty());
    }

    void until(BooleanSupplier done) {
        for (int second = 0; !done.getAsBoolean(); second++) {
            if (second > 2_000) {
                throw new AssertionError("it never happened: " + plan);
            }
            pass(1);
        }
    }

    void pass(int seconds) {
        for (int second = 0; second < seconds; second++) {
            reconcile();
            now = now.plusSeconds(1);
        }
    }

    private void reconcile() {
        ClusterModel model = ClusterModel.of(cluster, Clusters.IMAGE);
        ClusterObservation seen = observe(model);
        Decision decision = RolloutPlanner.decide(
                cluster, model, seen, complete, 0, verdict, SoakInput.CALM, QueryResults.NONE, now);
        plan = DrillPlanner.next(
                new DrillView(cluster, decision, seen, complete, verdict, probes, restarts, Clusters.IMAGE, now));
        RingRiftClusterStatus before = cluster.knownStatus();
        cluster.setStatus(before.with()
                .observedGeneration(1L)
                .stage(decision.state().stage())
                .lastGoodStage(decision.state().lastGoodStage())
                .rollout(plan.withEarlierSoak(RolloutRecord.write(plan.decision(), before.rollout(), now)))
                .drills(plan.status())
                .build());
        plan.events().forEach(event -> events.add(event.reason()));
        running = decision.assignment();
        switch (plan.probe()) {
            case CRASH -> crash();
            case READ -> probes = probes.withRead(Optional.of(now));
            case NONE -> {}
        }
    }

    private void crash() {
        crashes.add(leader);
        down.add(leader);
        restarts.merge(leader, 1, Integer::sum);
        leader = "demo-1";
        epoch++;
        probes = probes.withCrashed(Optional.of(now)).withElected(Optional.of(now.plusMillis(300)));
    }

    private ClusterObservation observe(ClusterModel model) {
        Map<String, PodObservation> pods = new HashMap<>();
        Map<String, AgentReply> replies = new HashMap<>();
        for (String member : model.members()) {
            boolean up = running != null && !down.contains(member);
            pods.put(member, Reports.pod(member, up, member.equals(leader), OptionalLong.empty()));
            if (up && complete) {
                replies.put(member, new AgentReply.Reported(report(member)));
            }
        }
        return new ClusterObservation(model.members(), pods, replies);
    }

    private AgentReport report(String member) {
        Setting setting = running.settingOf(member);
        Modes modes = setting.modes(IntStream.rangeClosed(0, Modes.LAST_STAGE)
                .mapToObj(cluster.getSpec()::modesAt)
                .toList());
        AgentReport.RaftPeer peer = Reports.peer(leader, 1, setting.voters().toArray(String[]::new))
                .withCommitIndex(OptionalLong.of(0))
                .withAppliedIndex(OptionalLong.of(0));
        return Reports.healthy(member, running.generationOf(member), leader, epoch)
                .with()
                .release(Optional.of(release))
                .modes(new AgentReport.AgentModes(
                        modes.swimEnabled(),
                        modes.membership().token(),
                        modes.raftEnabled(),
                        modes.consensus().token()))
                .source(Optional.of(modes.consensus() == ConsensusMode.BULLY ? "bully" : "raft"))
                .raft(Optional.of(peer).filter(any -> modes.raftEnabled()))
                .fallbacks(fallbacks)
                .build();
    }
}
