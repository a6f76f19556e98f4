package io.ringrift.agent.gateway;

import io.ringrift.agent.consensus.Leadership;
import io.ringrift.agent.coordinator.AgentEvent;
import io.ringrift.agent.membership.MemberState;
import java.time.Duration;
import java.util.Optional;

/** Whether it is news that nobody leads, by what requests met and by what the cores say. On one event loop only, {@link #note} excepted. */
final class LeaderNews {
    /** An agent is ready once it has heard a peer, and gets requests. On a busy node it learns who leads only seconds later. */
    private static final Duration ARRIVING = Duration.ofSeconds(15);

    private final String self;
    private final Interruption interruption = new Interruption();
    /** The newest of what the cores said of the leader; they run on another event loop. */
    private volatile Announcement announced = new Announcement(false, Duration.ZERO);
    /** What of that is known here. */
    private Announcement noted = announced;

    /** When the first peer was heard; until then, when this agent began to look for one. */
    private volatile Optional<Duration> joined = Optional.empty();

    private volatile boolean knewLeader;
    private boolean heardPeer;

    /** @param leads whether Raft's leader is known since {@code at} */
    private record Announcement(boolean leads, Duration at) {}

    /** @param self this node's id */
    LeaderNews(String self) {
        this.self = self;
    }

    /** Nobody could be asked, or who was asked does not lead. */
    void missed(Duration now) {
        Announcement latest = announced;
        if (!latest.equals(noted)) {
            noted = latest;
            if (latest.leads) {
                interruption.end();
            } else {
                interruption.lost(latest.at);
            }
        }
        interruption.begin(now);
    }

    /** A leader answered. */
    void answered() {
        interruption.end();
    }

    /** Whether requests are still held. */
    boolean isNews(Duration now, Duration patience) {
        return interruption.isNews(now, patience);
    }

    /** Whether this agent is so new to its cluster that somebody may lead without its knowing. */
    boolean isArriving(Duration now) {
        return !knewLeader
                && joined.filter(at -> now.minus(at).compareTo(ARRIVING) < 0).isPresent();
    }

    /** Takes note of leaders that come and go. From any one thread. */
    void note(AgentEvent event) {
        if (event instanceof AgentEvent.LeaderChanged changed) {
            boolean leads = changed.leadership()
                    .source()
                    .filter(Leadership.Source.RAFT::equals)
                    .isPresent();
            // Nobody leads since the first time that this was said.
            announced = leads || announced.leads ? new Announcement(leads, changed.at()) : announced;
            knewLeader |= leads;
        } else if (!heardPeer
                && event instanceof AgentEvent.MemberChanged member
                && member.state() == MemberState.ALIVE) {
            joined = Optional.of(member.at());
            heardPeer = !member.nodeId().equals(self);
        }
    }
}
