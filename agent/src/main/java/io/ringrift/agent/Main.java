package io.ringrift.agent;

import io.ringrift.agent.config.io.ConfigLoader;
import io.ringrift.agent.config.keys.Keys;
import io.ringrift.agent.config.parser.ConfigStart;
import io.ringrift.agent.ratis.storage.DataDirectory;
import io.ringrift.agent.runtime.disk.GroupAccess;
import io.ringrift.agent.runtime.disk.PrivateDirectory;
import io.ringrift.agent.telemetry.Logs;
import io.ringrift.agent.telemetry.OutOfMemoryExit;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Starts an agent from environment variables alone, and ends it gracefully on SIGTERM. */
public final class Main {
    /** Something that is not its configuration keeps the agent from starting, for example a port that is taken. */
    private static final int EXIT_CANNOT_START = 1;

    /** How long the goodbye and the requests in flight may take; Kubernetes waits 30 seconds by default. */
    private static final long STOP_SECONDS = 25;

    /** Set in every pod. */
    private static final String IN_A_POD = "KUBERNETES_SERVICE_HOST";

    private Main() {}

    public static void main(String[] args) {
        var environment = new HashMap<>(System.getenv());
        ConfigStart loaded = ConfigLoader.load(environment);
        DataDirectory data = DataDirectory.WRITABLE;
        if (loaded instanceof ConfigStart.Started started) {
            Path directory = started.state().config().dataDir();
            data = DataDirectory.check(directory);
            if (data == DataDirectory.FALLBACK) {
                environment.put(
                        Keys.DATA_DIR.name(),
                        DataDirectory.fallbackFor(directory).toString());
                loaded = ConfigLoader.load(environment);
            }
        }
        switch (loaded) {
            case ConfigStart.Invalid invalid -> {
                System.err.print(invalid.text());
                System.exit(ConfigLoader.EXIT_STATUS);
            }
            case ConfigStart.Started started -> run(started, data);
        }
    }

    private static void run(ConfigStart.Started started, DataDirectory data) {
        OutOfMemoryExit.install();
        Logs logs = Logs.configure(started.state().config().logging(), System.out);
        System.Logger log = System.getLogger(Main.class.getName());
        started.warnings().forEach(warning -> log.log(System.Logger.Level.WARNING, "[Config] {0}", warning));
        if (data == DataDirectory.FALLBACK) {
            log.log(
                    System.Logger.Level.WARNING,
                    "[Agent] RINGRIFT_DATA_DIR was not writable: using {0} instead",
                    started.state().config().dataDir());
        }
        PrivateDirectory.create(started.state().config().dataDir());
        GroupAccess.grant(started.state().config().dataDir(), System.getenv(IN_A_POD) != null);
        Agent agent = new Agent(started.state(), logs, data);
        try {
            agent.start().toCompletionStage().toCompletableFuture().join();
        } catch (CompletionException e) {
            log.log(
                    System.Logger.Level.ERROR,
                    "[Agent] Cannot start: {0}",
                    e.getCause().getMessage());
            System.exit(EXIT_CANNOT_START);
        }
        Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(agent, log), "shutdown"));
    }

    private static void stop(Agent agent, System.Logger log) {
        try {
            agent.stop(System.getenv(IN_A_POD) != null)
                    .toCompletionStage()
                    .toCompletableFuture()
                    .get(STOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (java.util.concurrent.ExecutionException | TimeoutException e) {
            log.log(System.Logger.Level.WARNING, "[Agent] Shutdown failed: {0}", e.toString());
        }
    }
}
