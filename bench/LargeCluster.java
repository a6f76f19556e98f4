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
 * Many agents as processes. It reads the leader from the agents' logs, because asking a hundred agents again and
 * again would take the CPU that is being measured.
 */
final class LargeCluster implements AutoCloseable {
    private static final int FIRST_PORT = 28_000;
    static final int VOTERS = 3;
    private static final String TOKEN = "bench-bench-bench-bench";
    static final Duration LONGEST_START = Duration.ofMinutes(10);
    static final Duration LONGEST_ELECTION = Duration.ofSeconds(90);
    private static final Pattern EPOCH = Pattern.compile("(?:leads, epoch|leader for epoch|as leader, epoch) (\\d+)");
    private static final Pattern VERDICT = Pattern.compile("is now (SUSPECTED|FAILED|LEFT)");

    final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    final List<Agent> agents = new CopyOnWriteArrayList<>();
    final AtomicInteger verdicts = new AtomicInteger();
    final AtomicInteger fallenEpochs = new AtomicInteger();
    private final Path directory;
    private final String host;
    private final int size;
    private final List<String> command;

    LargeCluster(Path directory, String host, int size, List<String> command) {
        this.directory = directory;
        this.host = host;
        this.size = size;
        this.command = command;
        Runtime.getRuntime().addShutdownHook(new Thread(this::close));
    }

    /**
     * Starts a few agents at a time, as more would only slow each other down. They know only the voters
     * until {@link #tell} gives them the whole list, so that none polls peers that have not started yet.
     */
    void start() throws Exception {
        long begun = System.nanoTime();
        int starting = 3 * Runtime.getRuntime().availableProcessors();
        Path runtime = Files.createDirectories(directory.resolve("runtime"));
        for (Map.Entry<String, String> key : document(1, VOTERS, "swim", System.getProperty("consensus")).entrySet()) {
            Files.writeString(runtime.resolve(key.getKey()), key.getValue());
        }
        for (int index = 0; index < size; index++) {
            require("the agents to start", () -> agents.stream().filter(agent -> !agent.started).count() < starting);
            agents.add(new Agent(index, runtime));
        }
        require("Raft's leader", () -> commonEpoch() > 0 && commonEpoch() % 2 == 0);
        System.err.printf("%d agents run Raft after %.0f s%n", size, seconds(begun));
    }

    /** Returns when all others have reported them as failed. They stay in the list of peers. */
    void killLast(int count) throws InterruptedException {
        for (int killed = 0; killed < count; killed++) {
            Agent victim = agents.removeLast();
            victim.process.destroyForcibly().waitFor();
        }
        require("the killed agents to be missed", () -> agents.stream().allMatch(agent -> agent.failures.get() >= count));
    }

    void tell(int generation, String membership, String consensus) {
        String body = document(generation, size, membership, consensus).entrySet().stream()
                .map(key -> "\"" + key.getKey() + "\": \"" + key.getValue() + "\"")
                .collect(Collectors.joining(", ", "{\"generation\": " + generation + ", \"keys\": {", "}}"));
        askAll(agent -> agent.request("PUT", "/config", body));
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
    long commonEpoch() {
        long epoch = agents.getFirst().epoch;
        return agents.stream().allMatch(agent -> agent.epoch == epoch) ? epoch : 0;
    }

    static long sum(List<String> pages, String metric) {
        return (long) pages.stream()
                .flatMap(String::lines)
                .filter(line -> line.startsWith(metric))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    List<String> askAll(Function<Agent, HttpRequest.Builder> request) {
        List<CompletableFuture<HttpResponse<String>>> answers = agents.stream()
                .map(agent -> http.sendAsync(request.apply(agent).build(), HttpResponse.BodyHandlers.ofString()))
                .toList();
        return answers.stream().map(CompletableFuture::join).map(LargeCluster::body).toList();
    }

    private static String body(HttpResponse<String> answer) {
        if (answer.statusCode() != 200) {
            throw new IllegalStateException(answer.uri() + " answered " + answer.statusCode() + ": " + answer.body());
        }
        return answer.body();
    }

    double cpuSeconds() {
        return agents.stream()
                .mapToDouble(agent -> agent.process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3)
                .sum();
    }

    private void require(String what, BooleanSupplier condition) throws InterruptedException {
        if (!await(LONGEST_START, condition)) {
            throw new IllegalStateException("Waited in vain for " + what + ": see the logs in " + directory);
        }
    }

    boolean await(Duration longest, BooleanSupplier condition) throws InterruptedException {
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

    @Override
    public void close() {
        agents.forEach(agent -> agent.process.destroyForcibly());
        agents.forEach(agent -> agent.process.onExit().join());
    }

    static double seconds(long sinceNanos) {
        return (System.nanoTime() - sinceNanos) / 1e9;
    }

    private static int port(int index) {
        return FIRST_PORT + 3 * index;
    }

    final class Agent {
        final int index;
        final Process process;
        final AtomicInteger leaderChanges = new AtomicInteger();
        private final AtomicInteger failures = new AtomicInteger();
        private volatile boolean started;
        /** The epoch of the leader that it names; 0 if it names none. */
        private volatile long epoch;

        volatile long highestEpoch;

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
                failures.addAndGet(line.contains("is now FAILED") ? 1 : 0);
            }
        }

        HttpRequest.Builder request(String path) {
            return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port(index) + path))
                    .timeout(LONGEST_ELECTION)
                    .header("Authorization", "Bearer " + TOKEN);
        }

        HttpRequest.Builder request(String method, String path, String json) {
            return request(path)
                    .header("Content-Type", "application/json")
                    .method(method, HttpRequest.BodyPublishers.ofString(json));
        }

        long residentMebibytes() {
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
