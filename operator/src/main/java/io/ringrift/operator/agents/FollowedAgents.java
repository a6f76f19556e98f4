package io.ringrift.operator.agents;

import io.vertx.core.Vertx;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The agents of one cluster whose events are followed. Lives on one event loop. */
final class FollowedAgents {
    /** An agent that ended its events, or has none, is left alone for so long, and twice as long each time that it does so again. */
    private static final long REST_MILLIS = 2_000;

    private static final int MOST_DOUBLED = 5;

    /** An agent begins with how things are; an answer that came so short a while before has told the same. */
    private static final Duration OPENING = Duration.ofSeconds(1);

    private final Vertx vertx;
    private final String cluster;
    private final RequestGate gate;
    private final Listener listener;
    private final Map<String, EventFollower> followed = new HashMap<>();
    private final Map<String, Integer> ended = new HashMap<>();
    private final Set<String> left = new HashSet<>();

    /** Hears of everything. */
    interface Listener {
        /** @param name leader, member, fallback, config or state */
        void happened(String member, String name, String data);

        /** Its events have ended: it went away, or something between here and there did. */
        void lost(String member);

        /** Others may be followed now, or this one again. */
        void free();
    }

    /** @param gate lets connections be made; each leaves it as soon as events come */
    FollowedAgents(Vertx vertx, String cluster, RequestGate gate, Listener listener) {
        this.vertx = vertx;
        this.cluster = cluster;
        this.gate = gate;
        this.listener = listener;
    }

    int count() {
        return followed.size();
    }

    boolean isFollowed(String member) {
        return followed.containsKey(member);
    }

    /** Whether what it says now is how things were when it was begun to follow. */
    boolean isOpening(String member) {
        EventFollower follower = followed.get(member);
        return follower != null && follower.age().compareTo(OPENING) < 0;
    }

    /** Whether its events have ended a short while ago. */
    boolean isLeft(String member) {
        return left.contains(member);
    }

    /** Forgets all about others. */
    void retain(Set<String> members) {
        ended.keySet().retainAll(members);
    }

    /** These from now on, and no others. */
    void follow(List<AgentEndpoint> agents, AgentClient client) {
        Map<String, AgentEndpoint> wanted = new HashMap<>();
        agents.forEach(endpoint -> wanted.put(endpoint.member(), endpoint));
        followed.entrySet().removeIf(entry -> {
            boolean stays = entry.getValue().isOf(wanted.get(entry.getKey()));
            if (!stays) {
                entry.getValue().close();
            }
            return !stays;
        });
        wanted.forEach((member, endpoint) -> {
            if (!followed.containsKey(member)) {
                EventFollower follower =
                        new EventFollower(endpoint, (name, data) -> happened(member, name, data), () -> lost(member));
                followed.put(member, follower);
                follower.open(() -> gate.pass(cluster, () -> client.events(endpoint)));
            }
        });
    }

    private void happened(String member, String name, String data) {
        ended.remove(member);
        listener.happened(member, name, data);
    }

    private void lost(String member) {
        followed.remove(member);
        int times = ended.merge(member, 1, Integer::sum);
        left.add(member);
        vertx.setTimer(REST_MILLIS << Math.min(times - 1, MOST_DOUBLED), due -> {
            left.remove(member);
            listener.free();
        });
        listener.lost(member);
    }
}
