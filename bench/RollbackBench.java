import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Prints one row of bench/rollback.
 *
 * <p>Arguments: directory, host, members, seconds at stage 4, seconds to watch, and the agent's command.
 */
record RollbackBench(LargeCluster cluster) {
    private static final String SENT = "ringrift_messages_sent_total";

    private record Messages(long sent, long unanswered) {}

    public static void main(String[] arguments) throws Exception {
        List<String> command = List.of(arguments).subList(5, arguments.length);
        try (var cluster = new LargeCluster(Path.of(arguments[0]), arguments[1], Integer.parseInt(arguments[2]), command)) {
            var bench = new RollbackBench(cluster);
            cluster.start();
            cluster.tell(2, "swim", "raft");
            bench.awaitFirstPolls();
            Thread.sleep(Duration.ofSeconds(Long.parseLong(arguments[3])));
            cluster.killLast(Integer.getInteger("absent"));
            bench.measure(Duration.ofSeconds(Long.parseLong(arguments[4])));
        }
    }

    /** At rest only the voters send messages. */
    private void awaitFirstPolls() throws InterruptedException {
        long begun = System.nanoTime();
        for (long before = -1, sent = 0; sent > before && LargeCluster.seconds(begun) < LargeCluster.LONGEST_START.toSeconds(); ) {
            Thread.sleep(Duration.ofSeconds(10));
            before = sent;
            sent = LargeCluster.sum(cluster.askAll(agent -> agent.request("/metrics")).subList(LargeCluster.VOTERS, cluster.agents.size()), SENT);
        }
    }

    private void measure(Duration watch) throws Exception {
        Messages before = messages();
        long raftEpoch = cluster.agents.stream().mapToLong(agent -> agent.highestEpoch).max().orElseThrow();
        double cpuBefore = cluster.cpuSeconds();
        cluster.verdicts.set(0);
        long begun = System.nanoTime();
        cluster.tell(3, "http", "bully");
        boolean elected = cluster.await(LargeCluster.LONGEST_ELECTION, () -> cluster.commonEpoch() % 2 == 1);
        double time = LargeCluster.seconds(begun);
        double cpu = cluster.cpuSeconds();
        long epoch = cluster.commonEpoch();
        cluster.agents.forEach(agent -> agent.leaderChanges.set(0));
        long watched = System.nanoTime();
        Messages after = messages();
        Thread.sleep(watch);
        double cores = (cluster.cpuSeconds() - cpu) / LargeCluster.seconds(watched);
        Messages last = messages();
        System.out.printf(
                "| %d | %s | %d | %d | %.1f | %d to %d%s | %d | %d | %.0f | %d | %.2f | %d |%n",
                cluster.agents.size(),
                elected ? "%.1f".formatted(time) : "no leader in %.0f".formatted(time),
                after.sent - before.sent,
                after.unanswered - before.unanswered,
                cpu - cpuBefore,
                raftEpoch,
                epoch,
                cluster.fallenEpochs.get() > 0 ? ", FELL" : "",
                cluster.agents.stream().mapToInt(agent -> agent.leaderChanges.get()).max().orElseThrow(),
                cluster.verdicts.get(),
                (last.sent - after.sent) / LargeCluster.seconds(watched),
                last.unanswered - after.unanswered,
                cores,
                cluster.agents.stream().mapToLong(LargeCluster.Agent::residentMebibytes).max().orElseThrow());
    }

    private Messages messages() {
        List<String> pages = cluster.askAll(agent -> agent.request("/metrics"));
        return new Messages(LargeCluster.sum(pages, SENT), LargeCluster.sum(pages, "ringrift_messages_unanswered_total"));
    }
}
