import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Prints one row of bench/rollback --failover. A worker waits at each agent that does not vote. The leader is killed,
 * and one item for each worker is added at that moment.
 *
 * <p>The arguments are those of {@link RollbackBench}.
 */
record WaitingWorkersBench(LargeCluster cluster) {
    public static void main(String[] arguments) throws Exception {
        List<String> command = List.of(arguments).subList(5, arguments.length);
        try (var cluster = new LargeCluster(Path.of(arguments[0]), arguments[1], Integer.parseInt(arguments[2]), command)) {
            cluster.start();
            new WaitingWorkersBench(cluster)
                    .measure(Duration.ofSeconds(Long.parseLong(arguments[3])), Duration.ofSeconds(Long.parseLong(arguments[4])));
        }
    }

    private void measure(Duration rest, Duration watch) throws Exception {
        List<CompletableFuture<String>> claims = cluster.agents.stream().skip(LargeCluster.VOTERS).map(this::claim).toList();
        if (Boolean.getBoolean("voter.core")) {
            reserveCoreForVoters();
        }
        Thread.sleep(rest);
        LargeCluster.Agent leader = leader();
        cluster.agents.remove(leader);
        long epoch = cluster.agents.getFirst().highestEpoch;
        long connections = acceptedConnections();
        double cpu = cluster.cpuSeconds();
        long begun = System.nanoTime();

        leader.process.destroyForcibly();
        String items = Collections.nCopies(claims.size(), "{\"work_type\": \"bench\"}").toString();
        repeat(cluster.agents.getFirst().request("POST", "/work", items).header("Idempotency-Key", "bench-items"), this::hasItem)
                .get(LargeCluster.LONGEST_ELECTION.toSeconds(), TimeUnit.SECONDS);
        double written = LargeCluster.seconds(begun);
        boolean served = cluster.await(LargeCluster.LONGEST_ELECTION, () -> claims.stream().allMatch(CompletableFuture::isDone));
        double time = LargeCluster.seconds(begun);
        cpu = cluster.cpuSeconds() - cpu;
        connections = acceptedConnections() - connections;

        Thread.sleep(watch);
        System.out.printf(
                "| %d | %.2f | %s%.1f | %d | %.1f | %d to %d |%n",
                claims.size(), written, served ? "" : "not in ", time, connections, cpu, epoch, cluster.agents.getFirst().highestEpoch);
    }

    /** This process is the voter's workload, so it may run on any core. */
    private void reserveCoreForVoters() throws IOException, InterruptedException {
        String others = "1-" + (Runtime.getRuntime().availableProcessors() - 1);
        for (LargeCluster.Agent agent : cluster.agents) {
            String cores = agent.index < LargeCluster.VOTERS ? "0" : others;
            var taskset = new ProcessBuilder("taskset", "-apc", cores, Long.toString(agent.process.pid()));
            // It also fails if one of the threads ends meanwhile.
            for (int attempt = 1; taskset.redirectOutput(ProcessBuilder.Redirect.DISCARD).start().waitFor() != 0; attempt++) {
                if (attempt == 10) {
                    throw new IOException(String.join(" ", taskset.command()) + " failed; --voter-core needs two cores");
                }
            }
        }
    }

    private CompletableFuture<String> claim(LargeCluster.Agent agent) {
        String claim = "{\"node_id\": \"bench-" + agent.index + "\", \"wait_seconds\": 30}";
        return repeat(agent.request("POST", "/work/claim", claim), this::hasItem);
    }

    private boolean hasItem(String answer) {
        return answer.contains("\"work_type\":\"bench\"");
    }

    private LargeCluster.Agent leader() throws Exception {
        String answer = repeat(cluster.agents.getFirst().request("/leader"), body -> body.contains("\"leader\":\""))
                .get(LargeCluster.LONGEST_ELECTION.toSeconds(), TimeUnit.SECONDS);
        return cluster.agents.stream()
                .filter(agent -> answer.contains("\"leader\":\"bench-" + agent.index + "\""))
                .findFirst()
                .orElseThrow();
    }

    private CompletableFuture<String> repeat(HttpRequest.Builder request, Predicate<String> until) {
        return cluster.http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString())
                .thenApply(HttpResponse::body)
                .exceptionally(failure -> "")
                .thenCompose(answer -> until.test(answer)
                        ? CompletableFuture.completedFuture(answer)
                        : new CompletableFuture<String>()
                                .completeOnTimeout("", 200, TimeUnit.MILLISECONDS)
                                .thenCompose(paused -> repeat(request, until)));
    }

    /** The kernel counts those of all processes. */
    private static long acceptedConnections() throws IOException {
        List<List<String>> table = Files.readAllLines(Path.of("/proc/net/snmp")).stream()
                .filter(line -> line.startsWith("Tcp:"))
                .map(line -> List.of(line.split(" ")))
                .toList();
        return Long.parseLong(table.get(1).get(table.get(0).indexOf("PassiveOpens")));
    }
}
