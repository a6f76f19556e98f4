package io.ringrift.agent.state;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells an agent that restarts from a host that is gone. The leader probes the address of a FAILED member: a host that
 * refuses the connection or answers is there, and its workers may be too. Pure; times are those of the state.
 */
public final class HostWatch {
    /** The time between two probes of a host, and the timeout of each. */
    public static final Duration INTERVAL = Duration.ofSeconds(1);

    /** A host that has never answered is gone after so many probes. */
    private static final int MISSES = 2;

    /** One that has answered gets more, because an agent that is starting has its port open before it answers. */
    private static final int MISSES_AFTER_ANSWER = 5;

    /** How long a former address is probed after the member has come back at another one. */
    private static final long FORMER_ADDRESS_MILLIS = 60_000;

    private final Map<String, Watch> watches = new HashMap<>();

    /** A request to be sent; its outcome goes to {@link #probed}. */
    public record Probe(String node, String address) {}

    private static final class Watch {
        private final String address;
        private final long failedMillis;
        private boolean failed;
        private long lastFailedMillis;
        private long dueMillis;
        private boolean probing;
        private int missesLeft = MISSES;

        Watch(String address, long now) {
            this.address = address;
            this.failedMillis = now;
        }
    }

    /**
     * Takes the present view, and returns the probes that are due.
     *
     * @param failed the addresses of the FAILED members that are worth watching
     * @param living the addresses of the living ones
     */
    public List<Probe> update(Map<String, String> failed, Map<String, String> living, long now) {
        failed.forEach((node, address) -> {
            Watch watch = watches.compute(
                    node,
                    (same, known) -> known != null && known.address.equals(address) ? known : new Watch(address, now));
            watch.lastFailedMillis = now;
        });
        watches.forEach((node, watch) -> watch.failed = failed.containsKey(node));
        watches.entrySet()
                .removeIf(
                        each -> !each.getValue().failed && !hasMoved(each.getValue(), living.get(each.getKey()), now));
        List<Probe> probes = new ArrayList<>();
        watches.forEach((node, watch) -> {
            if (!watch.probing && now >= watch.dueMillis) {
                watch.probing = true;
                watch.dueMillis = now + INTERVAL.toMillis();
                probes.add(new Probe(node, watch.address));
            }
        });
        return probes;
    }

    private static boolean hasMoved(Watch watch, String address, long now) {
        return address != null
                && !address.equals(watch.address)
                && now - watch.lastFailedMillis < FORMER_ADDRESS_MILLIS;
    }

    /** Records whether the host refused the connection or answered. */
    public void probed(Probe probe, boolean hostIsThere) {
        Watch watch = watches.get(probe.node());
        if (watch != null && watch.address.equals(probe.address())) {
            watch.probing = false;
            watch.missesLeft = hostIsThere ? MISSES_AFTER_ANSWER : Math.max(0, watch.missesLeft - 1);
        }
    }

    /** The FAILED members whose host is not known to be gone. */
    public Set<String> restarting() {
        return watches.entrySet().stream()
                .filter(each -> each.getValue().failed && each.getValue().missesLeft > 0)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }

    /** The members that are back at another address while the former host is gone, with the time when each failed. */
    public Map<String, Long> replaced() {
        return watches.entrySet().stream()
                .filter(each -> !each.getValue().failed && each.getValue().missesLeft == 0)
                .collect(Collectors.toMap(Map.Entry::getKey, each -> each.getValue().failedMillis));
    }

    /** Forgets all; what was seen during an earlier leadership says nothing about now. */
    public void clear() {
        watches.clear();
    }
}
