package io.ringrift.agent.search;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.ratis.util.FileUtils;

/** The nodes of one episode and their surroundings. Only the episode's thread starts and ends agents. */
final class Cluster {
    static final int MAX_MEMBERS = 5;

    private final Path root;
    private final Journal journal;
    private final Network network;
    private final Ports ports = new Ports();
    private final OperatorModel operator = new OperatorModel(this::living);
    private final DiskBudget budget = new DiskBudget();
    private final Map<Integer, Run> runs = new ConcurrentSkipListMap<>();
    private final Map<Integer, DiskImage> disks = new HashMap<>();
    private final Map<Integer, Thread> restarts = new HashMap<>();
    private final Map<Integer, Integer> syncMillis = new ConcurrentHashMap<>();
    private volatile List<Integer> members =
            IntStream.range(0, MAX_MEMBERS).boxed().toList();

    Cluster(Path root, Journal journal) {
        this.root = root;
        this.journal = journal;
        this.network = new Network(journal);
    }

    static String name(int node) {
        return "n" + node;
    }

    static int nodeOf(String nodeOrPeerId) {
        return Character.digit(nodeOrPeerId.charAt(1), 10);
    }

    /** Returns the smallest majorities of these nodes. */
    static Stream<List<Integer>> majorities(List<Integer> nodes) {
        return subsets(nodes).filter(subset -> subset.size() == nodes.size() / 2 + 1);
    }

    static Stream<List<Integer>> subsets(List<Integer> nodes) {
        return IntStream.range(0, 1 << nodes.size())
                .mapToObj(bits -> nodes.stream()
                        .filter(node -> (bits & (1 << nodes.indexOf(node))) != 0)
                        .toList());
    }

    Journal journal() {
        return journal;
    }

    Network network() {
        return network;
    }

    Ports ports() {
        return ports;
    }

    OperatorModel operator() {
        return operator;
    }

    DiskBudget budget() {
        return budget;
    }

    List<Integer> members() {
        return members;
    }

    void setSize(int size) {
        members = members.subList(0, size);
    }

    Optional<Run> latestRun(int node) {
        return Optional.ofNullable(runs.get(node));
    }

    /** Includes agents that are stopping. */
    List<Run> living() {
        return runs.values().stream().filter(Run::isAlive).toList();
    }

    Optional<Run> raftLeader() {
        return living().stream()
                .filter(run -> run.report().leads())
                .max(Comparator.comparingLong(run -> run.report().term()));
    }

    Optional<Run> actingLeader() {
        return living().stream().filter(run -> run.view().mayAct()).findFirst();
    }

    int syncMillis(int node) {
        return syncMillis.getOrDefault(node, 0);
    }

    void setSyncMillis(int node, int millis) {
        syncMillis.put(node, millis);
    }

    boolean isUp(int node) {
        return !isRestarting(node) && latestRun(node).filter(Run::isAlive).isPresent();
    }

    private boolean isRestarting(int node) {
        return restarts.containsKey(node) && restarts.get(node).isAlive();
    }

    void startIfDown(int node) throws Exception {
        if (!isRestarting(node) && !isUp(node)) {
            start(node, disks.getOrDefault(node, DiskImage.EMPTY));
        }
    }

    void kill(int node, boolean losesDisk) throws IOException, TimeoutException {
        if (isUp(node)) {
            disks.put(node, runs.get(node).kill());
        }
        if (losesDisk && !isRestarting(node) && disks.remove(node) != null) {
            diskLost(node);
        }
    }

    /** Works in the background, so that other faults can meet the restart. */
    void restart(int node, boolean losesDisk) {
        if (!isUp(node)) {
            return;
        }
        if (losesDisk) {
            diskLost(node);
        }
        restarts.put(node, Thread.ofPlatform().daemon().start(() -> {
            try {
                DiskImage disk = runs.get(node).stop(losesDisk);
                start(node, losesDisk ? DiskImage.EMPTY : disk);
            } catch (Exception failure) {
                journal.harnessFailed(failure);
            }
        }));
    }

    private void diskLost(int node) {
        budget.lost(node, operator.stage());
        journal.note("STEP   " + name(node) + " loses its disk");
        journal.coverage().count("lost disks");
    }

    void awaitRestarts() throws InterruptedException {
        for (Thread restart : restarts.values()) {
            restart.join();
        }
    }

    private void start(int node, DiskImage disk) throws Exception {
        Path directory = Files.createTempDirectory(root, name(node) + "-");
        disk.writeTo(directory);
        Run run = new Run(node, directory, this);
        runs.put(node, run);
        run.start(environment(node, directory));
        operator.push(List.of(node));
    }

    private Map<String, String> environment(int node, Path directory) {
        Map<String, String> keys = operator.mountedDocument();
        keys.put("RINGRIFT_NODE_ID", name(node));
        keys.put("RINGRIFT_CLUSTER_NAME", root.getFileName().toString());
        keys.put("RINGRIFT_DATA_DIR", directory.toString());
        keys.put("RINGRIFT_BIND_ADDR", "127.0.0.1");
        keys.put("RINGRIFT_ADVERTISE_HOST", "127.0.0.1");
        keys.put("RINGRIFT_P2P_PORT", String.valueOf(ports.of(node, Link.Layer.HTTP)));
        keys.put("RINGRIFT_SWIM_PORT", String.valueOf(ports.of(node, Link.Layer.SWIM)));
        keys.put("RINGRIFT_RAFT_PORT", String.valueOf(ports.of(node, Link.Layer.RAFT)));
        keys.put(
                "RINGRIFT_PEERS",
                members.stream()
                        .map(peer -> name(peer) + "=" + httpAddress(peer))
                        .collect(Collectors.joining(",")));
        // With the defaults, stage 0 would notice no fault of an episode.
        keys.put("RINGRIFT_HTTP_POLL_INTERVAL", "4");
        keys.put("RINGRIFT_HTTP_SUSPECT_AFTER", "8");
        keys.put("RINGRIFT_HTTP_FAILED_AFTER", "15");
        return keys;
    }

    String httpAddress(int node) {
        return "127.0.0.1:" + ports.of(node, Link.Layer.HTTP);
    }

    void close() throws Exception {
        awaitRestarts();
        for (Run run : living()) {
            run.kill();
        }
        ports.close();
        // The peers take some seconds to close.
        CompletableFuture.delayedExecutor(15, TimeUnit.SECONDS).execute(this::deleteDisks);
    }

    private void deleteDisks() {
        try {
            FileUtils.deleteFully(root);
        } catch (IOException stillWritten) {
            // hack/search deletes the rest when it exits.
        }
    }
}
