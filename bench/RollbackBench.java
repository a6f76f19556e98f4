import java.io.IOException;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Prints one row of bench/rollback. It reads the leader from the agents' logs, because asking a hundred agents again and
 * again would take the CPU that is being measured.
 *
 * <p>Arguments: directory, host, members, seconds at stage 4, seconds to watch, and the agent's command.
 */
final class RollbackBench {
    private static final int FIRST_PORT = 28_000;
    private static final int VOTERS = 3;
    private static final String TOKEN = "bench-bench-bench-bench";
    private static final String SENT = "ringrift_messages_sent_total";
    private static final Duration LONGEST_START = Duration.ofMinutes(10);
    private static final Duration LONGEST_ELECTION = Duration.ofSeconds(90);
    private static final Pattern EPOCH = Pattern.compile("(?:leads, epoch|leader for epoch|as leader, epoch) (\\d+)");
    private static final Pattern VERDICT = Pattern.compile("is now (SUSPECTED|FAILED|LEFT)");

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private final List<Agent> agents = new CopyOnWriteArrayList<>();
    private final AtomicInteger verdicts = new AtomicInteger();
    private final AtomicInteger fallenEpochs = new AtomicInteger();
    private final Path directory;
    private final String host;
    private final int size;
    private final List<String> command;

    private record Messages(long sent, long unanswered) {}

    private RollbackBench(Path directory, String host, int size, List<String> command) {
        this.directory = directory;
        this.host = host;
        this.size = size;
        this.command = command;
    }

    public static void main(String[] arguments) throws Exception {
        List<String> command = List.of(arguments).subList(5, arguments.length);
        var bench = new RollbackBench(Path.of(arguments[0]), arguments[1], Integer.parseInt(arguments[2]), command);
        Runtime.getRuntime().addShutdownHook(new Thread(bench::kill));
        try {
            bench.start();
            Thread.sleep(Duration.ofSeconds(Long.parseLong(arguments[3])));
            bench.measure(Duration.ofSeconds(Long.parseLong(arguments[4])));
        } finally {
            bench.kill();
        }
    }

    /**
     * Starts a few agents at a time, as more would only slow each other down. They join through the voters
     * and get the whole list afterwards, so that none polls peers that have not started yet.
     */
    private void start() throws Exception {
        long begun = System.nanoTime();
        int starting = 3 * Runtime.getRuntime().availableProcessors();
        Path runtime = Files.createDirectories(directory.resolve("runtime"));
        for (Map.Entry<String, String> key : document(1, VOTERS, "swim", "raft").entrySet()) {
            Files.writeString(runtime.resolve(key.getKey()), key.getValue());
        }
        for (int index = 0; index < size; index++) {
            require("the agents to start", () -> agents.stream().filter(agent -> !agent.started).count() < starting);
            agents.add(new Agent(index, runtime));
        }
        require("Raft's leader", () -> commonEpoch() > 0 && commonEpoch() % 2 == 0);
        tell(2, "swim", "raft");
        awaitFirstPolls();
        System.err.printf("%d agents run stage 4 after %.0f s%n", size, seconds(begun));
    }

    /** At rest only the voters send messages. */
    private void awaitFirstPolls() throws InterruptedException {
        long begun = System.nanoTime();
        for (long before = -1, sent = 0; sent > before && seconds(begun) < LONGEST_START.toSeconds(); ) {
            Thread.sleep(Duration.ofSeconds(10));
            before = sent;
            sent = sum(askAll(agent -> agent.request("/metrics")).subList(VOTERS, size), SENT);
        }
    }

    private void measure(Duration watch) throws Exception {
        Messages before = messages();
        long raftEpoch = agents.stream().mapToLong(agent -> agent.highestEpoch).max().orElseThrow();
        double cpuBefore = cpuSeconds();
        verdicts.set(0);
        long begun = System.nanoTime();
        tell(3, "http", "bully");
        boolean elected = await(LONGEST_ELECTION, () -> commonEpoch() % 2 == 1);
        double time = seconds(begun);
        double cpu = cpuSeconds();
        long epoch = commonEpoch();
        agents.forEach(agent -> agent.leaderChanges.set(0));
        long watched = System.nanoTime();
        Messages after = messages();
        Thread.sleep(watch);
        double cores = (cpuSeconds() - cpu) / seconds(watched);
        Messages last = messages();
        System.out.printf(
                "| %d | %s | %d | %d | %.1f | %d to %d%s | %d | %d | %.0f | %d | %.2f | %d |%n",
                size,
                elected ? "%.1f".formatted(time) : "no leader in %.0f".formatted(time),
                after.sent - before.sent,
                after.unanswered - before.unanswered,
                cpu - cpuBefore,
                raftEpoch,
                epoch,
                fallenEpochs.get() > 0 ? ", FELL" : "",
                agents.stream().mapToInt(agent -> agent.leaderChanges.get()).max().orElseThrow(),
                verdicts.get(),
                (last.sent - after.sent) / seconds(watched),
                last.unanswered - after.unanswered,
                cores,
                agents.stream().mapToLong(Agent::residentMebibytes).max().orElseThrow());
    }

    private void tell(int generation, String membership, String consensus) {
        String body = document(generation, size, membership, consensus).entrySet().stream()
                .map(key -> "\"" + key.getKey() + "\": \"" + key.getValue() + "\"")
                .collect(Collectors.joining(", ", "{\"generation\": " + generation + ", \"keys\": {", "}}"));
        askAll(agent -> agent.request("/config")
                .header("Content-Type", "application/json")
                .PUT(HttpRequest.BodyPublishers.ofString(body)));
    }

    private Map<String, String> document(int generation, int members, String membership, String consensus) {
        String peers = IntStream.range(0, members)
                .mapToObj(index -> "bench-" + index + "=" + host + ":" + port(index))
                .collect(Collectors.joining(","));
        return Map.of(
                "RINGRIFT_CONFIG_GENERATION", Integer.toString(generation),
                "RINGRIFT_PEERS", peers,
                "RINGRIFT_MEMBERSHIP_MODE", membership,
                "RINGRIFT_CONSENSUS_MODE", consensus,
                "RAFT_VOTERS", "bench-0,bench-1,bench-2");
    }

    /** The epoch of the leader that all agents name; 0 if they do not agree. */
    private long commonEpoch() {
        long epoch = agents.getFirst().epoch;
        return agents.stream().allMatch(agent -> agent.epoch == epoch) ? epoch : 0;
    }

    private Messages messages() {
        List<String> pages = askAll(agent -> agent.request("/metrics"));
        return new Messages(sum(pages, SENT), sum(pages, "ringrift_messages_unanswered_total"));
    }

    private static long sum(List<String> pages, String metric) {
        return (long) pages.stream()
                .flatMap(String::lines)
                .filter(line -> line.startsWith(metric))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    private List<String> askAll(Function<Agent, HttpRequest.Builder> request) {
        List<CompletableFuture<HttpResponse<String>>> answers = agents.stream()
                .map(agent -> http.sendAsync(request.apply(agent).build(), HttpResponse.BodyHandlers.ofString()))
                .toList();
        return answers.stream().map(CompletableFuture::join).map(RollbackBench::body).toList();
    }

    private static String body(HttpResponse<String> answer) {
        if (answer.statusCode() != 200) {
            throw new IllegalStateException(answer.uri() + " answered " + answer.statusCode() + ": " + answer.body());
        }
        return answer.body();
    }

    private double cpuSeconds() {
        return agents.stream()
                .mapToDouble(agent -> agent.process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3)
                .sum();
    }

    private void require(String what, BooleanSupplier condition) throws InterruptedException {
        if (!await(LONGEST_START, condition)) {
            throw new IllegalStateException("Waited in vain for " + what + ": see the logs in " + directory);
        }
    }

    private boolean await(Duration longest, BooleanSupplier condition) throws InterruptedException {
        long begun = System.nanoTime();
        while (!condition.getAsBoolean()) {
            if (agents.stream().anyMatch(agent -> !agent.process.isAlive())) {
                throw new IllegalStateException("An agent has ended: see the logs in " + directory);
            }
            if (seconds(begun) > longest.toSeconds()) {
                return false;
            }
            Thread.sleep(50);
        }
        return true;
    }

    private void kill() {
        agents.forEach(agent -> agent.process.destroyForcibly());
        agents.forEach(agent -> agent.process.onExit().join());
    }

    private static double seconds(long sinceNanos) {
        return (System.nanoTime() - sinceNanos) / 1e9;
    }

    private static int port(int index) {
        return FIRST_PORT + 3 * index;
    }

    private final class Agent {
        private final int index;
        private final Process process;
        private final AtomicInteger leaderChanges = new AtomicInteger();
        private volatile boolean started;
        /** The epoch of the leader that it names; 0 if it names none. */
        private volatile long epoch;

        private volatile long highestEpoch;

        private Agent(int index, Path runtime) throws IOException {
            this.index = index;
            ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
            builder.environment().putAll(Map.of(
                    "RINGRIFT_NODE_ID", "bench-" + index,
                    "RINGRIFT_BIND_ADDR", host,
                    "RINGRIFT_ADVERTISE_HOST", host,
                    "RINGRIFT_P2P_PORT", Integer.toString(port(index)),
                    "RINGRIFT_SWIM_PORT", Integer.toString(port(index) + 1),
                    "RINGRIFT_RAFT_PORT", Integer.toString(port(index) + 2),
                    "RINGRIFT_CLUSTER_AUTH_TOKEN", TOKEN,
                    "RINGRIFT_CONFIG_DIR", runtime.toString(),
                    "RINGRIFT_DATA_DIR", directory.resolve("data-" + index).toString()));
            process = builder.start();
            Thread.ofPlatform().daemon().start(this::followLog);
        }

        private void followLog() {
            try (Writer log = Files.newBufferedWriter(directory.resolve("bench-" + index + ".log"))) {
                for (String line; (line = process.inputReader().readLine()) != null; ) {
                    read(line);
                    log.append(line).append('\n').flush();
                }
            } catch (IOException closed) {
                // The agent was killed.
            }
        }

        private void read(String line) {
            started |= line.contains("[SWIM] Listening");
            Matcher leader = EPOCH.matcher(line);
            if (leader.find()) {
                epoch = Long.parseLong(leader.group(1));
                fallenEpochs.addAndGet(epoch < highestEpoch ? 1 : 0);
                highestEpoch = Math.max(highestEpoch, epoch);
                leaderChanges.incrementAndGet();
            } else if (line.contains("[Leader] No leader")) {
                epoch = 0;
                leaderChanges.incrementAndGet();
            } else if (VERDICT.matcher(line).find()) {
                verdicts.incrementAndGet();
            }
        }

        private HttpRequest.Builder request(String path) {
            return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(index) + path))
                    .timeout(LONGEST_ELECTION)
                    .header("Authorization", "Bearer " + TOKEN);
        }

        private long residentMebibytes() {
            try {
                return Files.readAllLines(Path.of("/proc/" + process.pid() + "/status")).stream()
                        .filter(line -> line.startsWith("VmRSS:"))
                        .mapToLong(line -> Long.parseLong(line.replaceAll("\\D", "")) / 1024)
                        .sum();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
