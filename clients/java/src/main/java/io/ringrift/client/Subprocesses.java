package io.ringrift.client;

import java.io.IOException;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** The processes that one attempt or leader task has started. They end with it, and so do their descendants. Thread-safe. */
final class Subprocesses {
    private static final Duration KILL_AFTER = Duration.ofSeconds(5);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(10);

    private final Set<ProcessHandle> processes = new HashSet<>();
    /** null until {@link #terminate} is called. */
    private volatile CompletableFuture<Void> ended;

    synchronized Process start(ProcessBuilder command) throws IOException {
        if (ended != null) {
            throw new CancellationException("cannot start a process: the function has been told to stop");
        }
        processes.removeIf(process -> !process.isAlive());
        Process process = command.start();
        processes.add(process.toHandle());
        return process;
    }

    /** Sends SIGTERM once, and SIGKILL to what is left later. */
    void terminate() {
        terminate(KILL_AFTER);
    }

    synchronized void terminate(Duration killAfter) {
        if (ended == null) {
            List<ProcessHandle> all = withDescendants();
            all.forEach(ProcessHandle::destroy);
            long deadline = System.nanoTime() + killAfter.toNanos();
            ended = all.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : CompletableFuture.runAsync(
                            () -> killSurvivorsAt(deadline),
                            action -> Threads.daemon("ringrift-subprocesses", action)
                                    .start());
        }
    }

    /** This polls, because {@link ProcessHandle#onExit} needs the common pool, which the application can block. */
    private void killSurvivorsAt(long deadline) {
        while (anyAlive() && System.nanoTime() - deadline < 0) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
        kill();
    }

    void terminateAndWait() {
        terminate();
        ended.join();
    }

    synchronized boolean anyAlive() {
        return processes.stream().anyMatch(ProcessHandle::isAlive);
    }

    synchronized void kill() {
        for (ProcessHandle process : withDescendants()) {
            if (process.isAlive() && process.destroyForcibly()) {
                Log.write(Level.ERROR, "Killed process " + process.pid() + ", which outlived its grace after SIGTERM.");
            }
        }
    }

    /** Descendants are remembered, because they can no longer be found once their parent has exited. */
    private List<ProcessHandle> withDescendants() {
        processes.addAll(processes.stream()
                .filter(ProcessHandle::isAlive)
                .flatMap(ProcessHandle::descendants)
                .toList());
        return List.copyOf(processes);
    }
}
