package io.ringrift.agent.gateway;

import io.ringrift.agent.coordinator.AgentEvent;
import java.time.Duration;

/** Whether it is news that nobody leads, by what requests met and by what the cores say. On one event loop only, {@link #note} excepted. */
final class LeaderOutage {
    private final Interruption interruption = new Interruption();
    /** The newest of what the cores said of the leader; they run on another event loop. */
    private volatile Announcement announced = new Announcement(false, Duration.ZERO);
    /** What of that is known here. */
    private Announcement noted = announced;

    /** @param leads whether Raft's leader is known since {@code at} */
    private record Announcement(boolean leads, Duration at) {}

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

    /** Takes note of leaders that come and go. From any one thread. */
    void note(AgentEvent event) {
        if (event instanceof AgentEvent.LeaderChanged changed) {
            boolean leads = changed.leadership().isByRaft();
            // Nobody leads since the first time that this was said.
            announced = leads || announced.leads ? new Announcement(leads, changed.at()) : announced;
        }
    }
}
