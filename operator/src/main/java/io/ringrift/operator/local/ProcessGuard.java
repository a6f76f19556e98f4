package io.ringrift.operator.local;

import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Starts processes that cannot outlive this one, even if it gets SIGKILL or they are frozen. A shell reads their
 * pids from a pipe. When the pipe closes, it kills them and removes temporary state.
 */
final class ProcessGuard {
    /** Ctrl-C and a closed terminal signal the whole process group. */
    private static final String WATCH = """
            trap '' HUP INT QUIT TERM
            while read -r line; do pids=$line; done
            [ -z "$pids" ] || kill -s KILL $pids
            [ -z "$1" ] || rm -rf "$1" || { sleep 1; rm -rf "$1"; }
            """;

    /** The program begins only after the watcher has its pid. */
    private static final String WHEN_GUARDED = "trap '' HUP INT; read -r go && exec \"$@\"";

    private final Process watcher;
    private final List<Process> guarded = new ArrayList<>();
    private boolean closed;

    ProcessGuard(StateDirectory state) throws IOException {
        watcher = shell(WATCH, List.of(state.temporary() ? state.path().toString() : ""))
                .redirectOutput(Redirect.DISCARD)
                .redirectError(Redirect.DISCARD)
                .start();
    }

    static ProcessBuilder shell(String script, List<String> arguments) {
        List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", script, "ringrift-local"));
        command.addAll(arguments);
        return new ProcessBuilder(command);
    }

    synchronized Process start(ProcessBuilder program) throws IOException {
        if (closed) {
            throw new LocalException("the cluster is shutting down");
        }
        Process process = program.command(shell(WHEN_GUARDED, program.command()).command())
                .start();
        guarded.add(process);
        announce();
        var _ = process.onExit().thenRun(() -> forget(process));
        writeLine(process, "");
        return process;
    }

    /** Returns when all processes have ended. */
    synchronized void close() throws IOException, InterruptedException {
        closed = true;
        guarded.forEach(Process::destroyForcibly);
        for (Process process : guarded) {
            process.waitFor();
        }
        guarded.clear();
        announce();
        watcher.getOutputStream().close();
        watcher.waitFor();
    }

    /** The system may give the pid to another process. */
    private synchronized void forget(Process process) {
        try {
            if (guarded.remove(process)) {
                announce();
            }
        } catch (IOException e) {
            // The watcher has ended, so it kills nothing.
        }
    }

    private void announce() throws IOException {
        writeLine(
                watcher,
                guarded.stream().map(process -> Long.toString(process.pid())).collect(Collectors.joining(" ")));
    }

    private static void writeLine(Process process, String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
    }
}
