package io.ringrift.operator.agents;

import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Which agents are asked next, of all clusters together: a few often, many more rarely, so that clusters at rest cost the same however many there are.
 * Where something happens agents are asked often again for a while, within a budget of their own. Pure; not safe for use by several threads.
 */
final class PollRounds {
    /** So long a cluster is looked at closely after something has happened there. */
    static final Duration CLOSELY = Duration.ofSeconds(30);

    /** So many agents of such clusters are each asked again before an idle connection is closed. A step of a roll-out takes three requests to each. */
    static final int MOST_CONNECTED = 300;

    private final PollSchedule<Agent> resting;
    private final PollSchedule<Agent> stirring;
    private final Map<ResourceID, Watched> clusters = new HashMap<>();
    /** The clusters among them that are looked at closely; few, as a rule. */
    private final Set<ResourceID> close = new HashSet<>();

    /** One agent of a cluster. */
    record Agent(ResourceID cluster, String member) {}

    private static final class Watched {
        private Set<String> members = Set.of();
        private boolean underWay;
        private Duration until = Duration.ZERO;
    }

    /**
     * @param period between two looks at the same agent, where there are few
     * @param mostResting so many agents of clusters at rest are asked in a second
     * @param mostStirring so many of the others
     */
    PollRounds(Duration period, int mostResting, int mostStirring) {
        this.resting = new PollSchedule<>(period, mostResting);
        this.stirring = new PollSchedule<>(period, mostStirring);
    }

    /** The cluster's agents from now on. */
    void follow(ResourceID cluster, Set<String> members) {
        Watched watched = clusters.computeIfAbsent(cluster, first -> new Watched());
        PollSchedule<Agent> pollSchedule = turns(cluster);
        watched.members.stream()
                .filter(member -> !members.contains(member))
                .forEach(member -> pollSchedule.remove(new Agent(cluster, member)));
        members.forEach(member -> pollSchedule.add(new Agent(cluster, member)));
        watched.members = Set.copyOf(members);
    }

    /** Whether a change is under way there that is judged by what its agents say. */
    void underWay(ResourceID cluster, boolean underWay) {
        Watched watched = clusters.get(cluster);
        if (watched != null) {
            watched.underWay = underWay;
            if (underWay) {
                enlist(cluster, watched, true);
            }
        }
    }

    void forget(ResourceID cluster) {
        Watched watched = clusters.remove(cluster);
        if (watched != null) {
            watched.members.forEach(member -> turns(cluster).remove(new Agent(cluster, member)));
            close.remove(cluster);
        }
    }

    /** Something has happened there. */
    void stir(ResourceID cluster, Duration now) {
        Watched watched = clusters.get(cluster);
        if (watched != null) {
            watched.until = now.plus(CLOSELY);
            enlist(cluster, watched, true);
        }
    }

    /** It was asked out of turn. */
    void asked(ResourceID cluster, String member) {
        turns(cluster).asked(new Agent(cluster, member));
    }

    boolean isClose(ResourceID cluster) {
        return close.contains(cluster);
    }

    /** How many clusters are looked at closely. */
    int closeClusters() {
        return close.size();
    }

    /** How many clusters there are. */
    int clusters() {
        return clusters.size();
    }

    /** Whether agents like those of that cluster are few enough, and so asked often enough, for connections to be kept open. */
    boolean keepsConnections(ResourceID cluster) {
        return isClose(cluster)
                ? stirring.size() <= MOST_CONNECTED
                        && clusters.get(cluster).members.size() <= PollSchedule.FEW
                : resting.isFew();
    }

    /**
     * Looks no longer closely at clusters where nothing has happened for a while.
     *
     * @param now since any fixed moment; never falls
     * @return those clusters
     */
    List<ResourceID> settle(Duration now) {
        List<ResourceID> settled = close.stream()
                .filter(cluster -> {
                    Watched watched = clusters.get(cluster);
                    return !watched.underWay && now.compareTo(watched.until) >= 0;
                })
                .toList();
        settled.forEach(cluster -> enlist(cluster, clusters.get(cluster), false));
        return settled;
    }

    /** @param now since any fixed moment; never falls */
    List<Agent> next(Duration now) {
        return Stream.concat(stirring.next(now).stream(), resting.next(now).stream())
                .toList();
    }

    private PollSchedule<Agent> turns(ResourceID cluster) {
        return close.contains(cluster) ? stirring : resting;
    }

    private void enlist(ResourceID cluster, Watched watched, boolean closely) {
        if (closely == close.contains(cluster)) {
            return;
        }
        PollSchedule<Agent> before = turns(cluster);
        if (closely) {
            close.add(cluster);
        } else {
            close.remove(cluster);
        }
        watched.members.forEach(member -> {
            Agent agent = new Agent(cluster, member);
            before.remove(agent);
            turns(cluster).add(agent);
        });
    }
}
