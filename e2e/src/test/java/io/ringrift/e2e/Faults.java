package io.ringrift.e2e;

import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What goes wrong below Kubernetes: packets that are dropped, processes that die with nobody to start them again, nodes that lose
 * their power. Only the clusters that e2e/kube makes let themselves be treated so.
 */
final class Faults {

    private static final String KUBE = Tools.project("e2e/kube/kube").toString();

    private final String cluster;

    private Faults(String cluster) {
        this.cluster = cluster;
    }

    /** Faults for the cluster of that configuration; empty where another program than e2e/kube made it. */
    static Optional<Faults> of(Path kubeconfig) {
        Path directory = kubeconfig.toAbsolutePath().getParent();
        return Optional.ofNullable(directory.getParent())
                .filter(Tools.kubeHome().resolve("clusters")::equals)
                .map(clusters -> new Faults(directory.getFileName().toString()));
    }

    /** Drops what the pod sends to, and what it receives at, a UDP port of anybody, until {@link #heal}. */
    void blockUdp(Pod pod, int port) {
        filter(pod, "udp dport " + port + " drop");
    }

    /** Drops all that the pod exchanges with the others on a TCP port, on open connections too, until {@link #heal}. */
    void blockTcp(Pod pod, int port, Pod... others) {
        String addresses = Arrays.stream(others)
                .map(other -> other.getStatus().getPodIP())
                .collect(Collectors.joining(", ", "{ ", " }"));
        for (String side : List.of("saddr", "daddr")) {
            filter(pod, "ip " + side + " " + addresses + " tcp dport " + port + " drop");
        }
    }

    /** Drops everything that the pod sends and receives, beside what stays in the pod, until {@link #heal}. */
    void cutOff(Pod pod) {
        filter(pod, "oifname != \"lo\" drop");
    }

    /** Ends the packet filter of {@link #blockUdp}, {@link #blockTcp} and {@link #cutOff}. */
    void heal(Pod pod) {
        inPodsNetwork(pod, "nft delete table inet fault");
    }

    /**
     * Kills the agent of the pod at once, without a goodbye, and keeps the kubelet from starting another until {@link #resume}.
     */
    void kill(Pod pod) {
        onNode(pod, "pkill -STOP -x kubelet\n" + signal(pod, "KILL"));
    }

    /** Stops the agent of the pod for that long, as a starved or paused process is. */
    void freeze(Pod pod, int seconds) {
        onNode(pod, signal(pod, "STOP") + "sleep " + seconds + "\n" + signal(pod, "CONT"));
    }

    private static String signal(Pod pod, String name) {
        return """
                for process in /proc/[0-9]*; do
                  if tr '\\0' '\\n' <$process/environ 2>/dev/null | grep -qx 'RINGRIFT_NODE_ID=%s' \\
                      && grep -qx java $process/comm; then kill -%s ${process#/proc/}; found=1; fi
                done
                [ -n "$found" ]
                """.formatted(pod.getMetadata().getName(), name);
    }

    /** Takes 256 MiB in the container's control group. Beyond its limit, the kernel kills the container's own process first. */
    void exhaustMemory(String node, ContainerStatus container) {
        onNode(node, """
                stat=$(find /sys/fs/cgroup -path "*/${1#*://}/memory.stat" 2>/dev/null | grep -m 1 .)
                sh -c 'echo $$ >"$0" && exec dd if=/dev/zero of=/dev/null bs=256M count=1' "${stat%/*}/cgroup.procs" || [ $? = 137 ]
                """, container.getContainerID());
    }

    /** Lets the kubelet of the pod's node work again. */
    void resume(Pod pod) {
        onNode(pod, "pkill -CONT -x kubelet");
    }

    /** Pulls the plug of the pod's node. */
    void crashNodeOf(Pod pod) {
        kube("crash", cluster, number(pod));
    }

    /** Starts the pod's node again, with the disk it had. */
    void bootNodeOf(Pod pod) {
        kube("boot", cluster, number(pod));
    }

    private void filter(Pod pod, String rule) {
        String table = "add table inet fault\n"
                + Stream.of("input", "output")
                        .map(hook -> "add chain inet fault " + hook + " { type filter hook " + hook + " priority 0; }\n"
                                + "add rule inet fault " + hook + " "
                                + (hook.equals("input") ? rule.replace("oifname", "iifname") : rule) + "\n")
                        .reduce("", String::concat);
        inPodsNetwork(pod, "printf '%s' '" + table + "' | nft -f -");
    }

    private void inPodsNetwork(Pod pod, String script) {
        onNode(pod, """
                for network in /var/run/netns/*; do
                  if nsenter --net=$network ip -o address | grep -q ' %s/'; then
                    nsenter --net=$network sh -c "$1"; exit
                  fi
                done
                echo 'no network with the address of the pod' >&2; exit 1
                """.formatted(pod.getStatus().getPodIP()), script);
    }

    private void onNode(Pod pod, String script, String... arguments) {
        onNode(pod.getSpec().getNodeName(), script, arguments);
    }

    void onNode(String node, String script, String... arguments) {
        kube(Stream.concat(
                        Stream.of("node", cluster, number(node), "sh", "-ec", script, "sh"), Arrays.stream(arguments))
                .toArray(String[]::new));
    }

    /** Nodes are named by the cluster and their number. */
    private String number(Pod pod) {
        return number(pod.getSpec().getNodeName());
    }

    private static String number(String node) {
        return node.substring(node.lastIndexOf('-') + 1);
    }

    private static void kube(String... arguments) {
        Command.run(Stream.concat(Stream.of(KUBE), Arrays.stream(arguments)).toArray(String[]::new))
                .ok();
    }
}
