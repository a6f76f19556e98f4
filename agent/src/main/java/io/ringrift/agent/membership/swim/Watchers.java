package io.ringrift.agent.membership.swim;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Finds a killed process at once, like FD_SOCK of JGroups. Each member keeps an idle TCP connection to its next three
 * neighbours in the ring, which the kernel closes when a process dies.
 *
 * <p>A broken connection alone proves nothing, because a middlebox may reset it; it only starts a probe. A suspicion
 * ends early only if two watchers each lost their connection, missed a ping, and were refused at both ports. The kernel
 * refuses nothing for a paused process.
 */
final class Watchers {
    private static final int WATCHED = 3;
    private static final int NEEDED = 2;

    private final Supplier<SwimSettings> settings;
    private final Timers timers;
    private final MemberTable table;
    private final LocalMember self;
    private final Outbox outbox;
    private final SuspicionBook suspicions;
    private final WhyBook why;
    private final Map<Update.Refused, Set<Long>> reporters = new HashMap<>();
    private List<Long> watched = List.of();

    Watchers(
            Supplier<SwimSettings> settings,
            Timers timers,
            MemberTable table,
            LocalMember self,
            Outbox outbox,
            SuspicionBook suspicions,
            WhyBook why) {
        this.settings = settings;
        this.timers = timers;
        this.table = table;
        this.self = self;
        this.outbox = outbox;
        this.suspicions = suspicions;
        this.why = why;
    }

    /** Moves the connections if the neighbours have changed. */
    void update() {
        List<MemberRecord> neighbours = neighbours(self.instance(), 1);
        List<Long> instances = neighbours.stream().map(MemberRecord::instance).toList();
        if (!instances.equals(watched)) {
            watched = instances;
            outbox.add(new SwimEffect.Watch(neighbours));
        }
    }

    /** This node has the evidence itself, and tells the member's other watchers. */
    void saw(MemberRecord member) {
        Update.Refused news = new Update.Refused(member.instance(), member.incarnation());
        neighbours(member.instance(), -1).forEach(watcher -> outbox.tell(watcher, news));
        reported(news, self.instance());
    }

    void reported(Update.Refused news, long watcher) {
        int at = table.find(news.instance());
        if (!watched.contains(news.instance()) || at < 0 || table.record(at).incarnation() != news.incarnation()) {
            return;
        }
        if (!reporters.containsKey(news)) {
            reporters.put(news, new HashSet<>());
            timers.in(settings.get().verdict(), () -> reporters.remove(news));
        }
        Set<Long> all = reporters.get(news);
        if (all.add(watcher) && watcher != self.instance()) {
            why.note(
                    table.record(at).nodeId(),
                    WhyEntry.Step.CONFIRMED,
                    watcher,
                    "lost its connection, and reconnecting was refused");
        }
        if (all.size() >= NEEDED && all.contains(self.instance())) {
            suspicions.closeEarly(news.instance());
        }
    }

    private List<MemberRecord> neighbours(long of, int step) {
        List<MemberRecord> found = new ArrayList<>();
        long from = of;
        for (int i = 0; i < Math.min(WATCHED, table.live()); i++) {
            MemberRecord next = table.record(table.neighbour(from, step, table::isLive));
            from = next.instance();
            if (from != of) {
                found.add(next);
            }
        }
        return found;
    }
}
