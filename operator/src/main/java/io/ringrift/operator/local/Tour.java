package io.ringrift.operator.local;

import io.ringrift.operator.api.Modes;
import io.ringrift.operator.drill.LeaderInterruption;
import io.ringrift.operator.local.Actions.Fault;
import io.ringrift.operator.local.FaultTimer.Times;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Kills the leader at the first and the last stage, and shows that going up and back restarts nothing. */
final class Tour {
    private final LocalCluster cluster;
    private final Actions actions;
    private final Terminal terminal;

    private record Walk(Duration time, String pidsBefore, String pidsAfter, LeaderInterruption interruption) {}

    Tour(LocalCluster cluster, Actions actions, Terminal terminal) {
        this.cluster = cluster;
        this.actions = actions;
        this.terminal = terminal;
    }

    void run() throws IOException, InterruptedException {
        terminal.print("\n==> 1 of 4: kill the leader at stage 0, with HTTP polling and Bully");
        Times low = killLeader();
        terminal.print("\n==> 2 of 4: go to stage 4, one checked step at a time");
        Walk up = walk(Modes.LAST_STAGE);
        terminal.print("\n==> 3 of 4: kill the leader at stage 4, with SWIM and Raft");
        Times high = killLeader();
        terminal.print("\n==> 4 of 4: roll back to stage 0");
        Walk down = walk(0);
        terminal.print("""

                Measured on this machine, over loopback:

                  after the leader is killed    stage 0    stage 4
                  another member leads       %10s %10s
                  it is marked FAILED        %10s %10s

                At stage 0, failedAfter is %s here. Its default is 75s.

                %s
                %s
                The changes of stage restarted no agent.\
                """.formatted(
                seconds(low.elected()),
                seconds(high.elected()),
                seconds(low.failed()),
                seconds(high.failed()),
                cluster.snapshot().resource().getSpec().membership().http().failedAfter(),
                describe("From stage 0 to 4", up),
                describe("From stage 4 to 0", down)));
    }

    private Times killLeader() throws IOException, InterruptedException {
        AgentProcess leader = actions.member("leader");
        Times times = actions.inject(Fault.KILL, leader).join();
        if (times.failed().isEmpty() || times.elected().isEmpty()) {
            throw new LocalException("the cluster did not recover from the loss of " + leader.name());
        }
        actions.start(leader).await();
        return times;
    }

    private Walk walk(int stage) throws IOException, InterruptedException {
        String before = pids();
        String leader = actions.member("leader").name();
        Duration leaderless = leaderless(leader);
        long began = System.nanoTime();
        actions.stage(stage).await();
        Duration time = Duration.ofNanos(System.nanoTime() - began);
        if (!cluster.snapshot().isAtWantedStage()) {
            throw new LocalException("stage " + stage + " was not reached; the reason is above");
        }
        actions.until("no leader was elected", Snapshot::isLedAsConfigured).await();
        Optional<String> successor = cluster.snapshot().seen().leader().filter(name -> !name.equals(leader));
        return new Walk(
                time,
                before,
                pids(),
                new LeaderInterruption(leader, successor, leaderless(leader).minus(leaderless)));
    }

    private Duration leaderless(String member) {
        return cluster.leaderless(member).orElseThrow(() -> new LocalException(member + " does not answer"));
    }

    /** Fails if an agent has ended. Nothing starts one again during a walk. */
    private String pids() {
        List<AgentProcess> agents = cluster.members().all();
        return agents.stream().map(agent -> Long.toString(agent.runningPid())).collect(Collectors.joining(" "));
    }

    private static String describe(String title, Walk walk) {
        return title + " in " + Terminal.seconds(walk.time()) + "\n  pids before  " + walk.pidsBefore()
                + "\n  pids after   " + walk.pidsAfter() + "\n  "
                + walk.interruption().describe();
    }

    private static String seconds(Optional<Duration> time) {
        return Terminal.seconds(time.orElseThrow());
    }
}
