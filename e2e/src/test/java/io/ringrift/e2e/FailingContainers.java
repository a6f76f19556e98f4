package io.ringrift.e2e;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import java.util.List;

/**
 * Makes an exporter crash and a leading program die. The pods have the containers {@code exporter} and {@code app},
 * which run these scripts and share the directory /data.
 */
record FailingContainers(RingRift ring) {
    static final String EXPORTER = """
            trap 'exit 0' TERM
            until [ -e /data/broken ]; do sleep 1 & wait; done
            exit 1
            """;

    /** It outlives its program, so Kubernetes sees nothing when that dies. */
    static final String ENTRYPOINT = """
            import pathlib, signal, subprocess, sys
            signal.signal(signal.SIGTERM, lambda *_: sys.exit())
            program = subprocess.Popen([sys.executable, "-c", sys.argv[1]])
            pathlib.Path("/data/pid").write_text(str(program.pid))
            program.wait()
            signal.pause()
            """;

    void breakExporter(String pod) {
        inApp(pod, ": >/data/broken");
    }

    void repairExporter(String pod) {
        inApp(pod, "python -c 'import os; os.remove(\"/data/broken\")'");
    }

    int restartsOfExporter(String pod) {
        return ring.pod(pod).getStatus().getContainerStatuses().stream()
                .filter(container -> container.getName().equals("exporter"))
                .mapToInt(ContainerStatus::getRestartCount)
                .sum();
    }

    void killProgram(String pod) {
        inApp(pod, "kill -9 $(read pid </data/pid; echo $pid)");
    }

    /** The pod of each start of {@link SharedRing#LEADER}'s function in that container. */
    List<String> starts(List<String> pods, String container) {
        return pods.stream()
                .flatMap(pod ->
                        log(pod, container).lines().filter("started"::equals).map(_ -> pod))
                .toList();
    }

    boolean leads(String pod, String container, long epoch) {
        return log(pod, container).contains("leading " + epoch + " ");
    }

    private String log(String pod, String container) {
        return ring.kubectl("logs", pod, "-c", container).out();
    }

    private void inApp(String pod, String script) {
        ring.kubectl("exec", pod, "-c", "app", "--", "sh", "-c", script).ok();
    }
}
