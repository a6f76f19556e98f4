package io.ringrift.agent.history;

import io.ringrift.agent.process.AgentProcess;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Replaces all agents by those of another version, one after the other as an upgrade does, at every stage: down from the highest, each time the other way round.
 * A second round goes up again, so that every stage was left and reached by both versions. Nobody may call anybody dead meanwhile, or fail to read him.
 */
final class Replacements implements Runnable {
    private static final int HIGHEST = 4;
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final Pattern DEAD = Pattern.compile(".* is now FAILED.*");

    /** What an agent counts where it cannot read what another one says. */
    private static final Pattern UNREAD =
            Pattern.compile("ringrift_\\w*dropped\\w*\\{.*reason=\"(malformed|unknown-version)\".*} [1-9].*");

    private final HistoryCluster cluster;
    private final List<Path> versions;
    private final int rounds;
    private final Counts counts;
    private final List<String> violations;

    /** @param versions the one that runs, and the other */
    Replacements(HistoryCluster cluster, List<Path> versions, int rounds, Counts counts, List<String> violations) {
        this.cluster = cluster;
        this.versions = versions;
        this.rounds = rounds;
        this.counts = counts;
        this.violations = violations;
    }

    @Override
    public void run() {
        int turn = 1;
        for (int round = 0; round < rounds; round++) {
            for (int step = 0; step <= HIGHEST; step++) {
                int stage = round % 2 == 0 ? HIGHEST - step : step;
                cluster.stage(stage);
                awaitOneView("stage " + stage);
                replaceAll(stage, versions.get(turn++ % 2));
            }
        }
        cluster.stage(HIGHEST);
        for (AgentProcess agent : cluster.agents()) {
            violations.addAll(saidOfTheDead(agent));
        }
    }

    private void replaceAll(int stage, Path version) {
        for (AgentProcess agent : cluster.agents()) {
            violations.addAll(unread(agent));
            counts.fault("replaced in stage " + stage);
            cluster.replace(agent, version);
            awaitOneView(agent.nodeId() + " replaced in stage " + stage);
        }
    }

    /** Everybody runs the stage, sees everybody alive, and names the same leader. */
    private void awaitOneView(String when) {
        long latest = System.nanoTime() + PATIENCE.toNanos();
        while (!isOneView()) {
            if (System.nanoTime() > latest) {
                throw new IllegalStateException(when + ": no common view within " + PATIENCE);
            }
            LockSupport.parkNanos(100_000_000);
        }
    }

    private boolean isOneView() {
        List<JsonObject> said = cluster.agents().stream()
                .flatMap(agent -> agent.get("/status").stream())
                .toList();
        return said.size() == cluster.agents().size()
                && said.stream().map(Replacements::leader).distinct().count() == 1
                && said.stream().allMatch(this::isSettled);
    }

    private static String leader(JsonObject status) {
        return status.getJsonObject("leader").getString("id") + " "
                + status.getJsonObject("leader").getLong("epoch");
    }

    private boolean isSettled(JsonObject status) {
        JsonObject modes = status.getJsonObject("swim_raft");
        return status.getJsonObject("leader").getString("id") != null
                && cluster.runsStage(modes.getString("membership_mode"), modes.getString("consensus_mode"))
                && status.getJsonArray("peers").stream()
                        .allMatch(peer -> "ALIVE".equals(((JsonObject) peer).getString("state")));
    }

    private static List<String> unread(AgentProcess agent) {
        return agent.text("/metrics").stream()
                .flatMap(String::lines)
                .filter(line -> UNREAD.matcher(line).matches())
                .map(line -> agent.nodeId() + " could not read another: " + line)
                .toList();
    }

    private static List<String> saidOfTheDead(AgentProcess agent) {
        List<String> said = new ArrayList<>();
        try (Stream<Path> logs = Files.list(agent.directory())) {
            for (Path log :
                    logs.filter(file -> file.toString().endsWith(".txt")).toList()) {
                Files.readAllLines(log).stream()
                        .filter(line -> DEAD.matcher(line).matches())
                        .forEach(line -> said.add(agent.nodeId() + " called somebody dead: " + line));
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return said;
    }
}
