package io.ringrift.agent.raft.authority;

import io.ringrift.agent.config.AgentConfig.KnownState;
import io.ringrift.agent.election.Epochs;
import io.ringrift.agent.election.Leadership;
import io.ringrift.agent.election.bully.Bully;
import io.ringrift.agent.election.bully.BullyEffect;
import io.ringrift.agent.election.bully.EpochSkips;
import io.ringrift.agent.raft.RaftOrder;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.authority.ProtocolSwitch.Duty;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns "this peer leads in Raft" into "this node leads the cluster under an epoch", and back. Three things have to hold before a node that Raft
 * elected acts: the entry that assigns the epoch is applied, so that the log takes commands of nobody else; enough members have
 * promised the epoch, so that no leader of Bully's acts beside it; and so much time has passed that a former leader's lease has
 * run out. See docs/internals/adr/0005.
 *
 * <p>Pure: reports and the time go in, orders and messages come out. Not thread-safe.
 */
public final class RaftAuthority {
    /** For how long Raft has had to lead before it takes over from a leader of Bully's that works. */
    public static final Duration HYSTERESIS = Duration.ofSeconds(10);

    /** Holds the last epoch of a group that was founded from what a former one had left, until somebody leads it. No node has such a name. */
    public static final String NOBODY = "nobody yet";

    /** An entry that is not applied by then is proposed again. */
    private static final Duration BEGIN_AGAIN = Duration.ofSeconds(1);

    private final String self;
    private final Bully bully;
    private Optional<Reign> reign = Optional.empty();
    private Optional<Duration> readySince = Optional.empty();
    private Optional<Long> acting = Optional.empty();
    private long handedOverTerm = -1;
    private long claimedTerm = -1;
    private boolean hadState;

    private record Reign(long term, long epoch, Duration begunAt, boolean claimed) {}

    /** What is wanted of Raft's peer and of the other members. */
    public record Wanted(List<RaftOrder> orders, List<BullyEffect> messages) {}

    public RaftAuthority(String self, Bully bully) {
        this.self = self;
        this.bully = bully;
    }

    /** Takes what the configuration knows of a state that the log may not show. */
    public void configure(KnownState known) {
        hadState = !known.equals(KnownState.NONE);
    }

    /**
     * Brings everything in line with what the peer reports.
     *
     * @param alone no member takes part in Bully's elections, so no promises of members are needed
     */
    public Wanted settle(Duty duty, boolean alone, RaftReport report, Duration now) {
        List<RaftOrder> orders = new ArrayList<>();
        List<BullyEffect> messages = new ArrayList<>();
        boolean leads = duty != Duty.NONE && report.leads();
        readySince = leads ? readySince.or(() -> Optional.of(now)) : Optional.empty();
        if (!leads || reign.filter(r -> r.term != report.term()).isPresent()) {
            end(messages, now);
        }
        if (leads) {
            handedOverTerm = duty == Duty.HAND_OVER ? report.term() : handedOverTerm;
            if (duty == Duty.RETURN_TO_BULLY) {
                messages.addAll(bully.continueByBully(now));
            } else {
                begin(duty, report, orders, now);
                messages.addAll(claim(report, now));
            }
            messages.addAll(lead(alone, report, now));
        }
        act(orders);
        return new Wanted(orders, messages);
    }

    /** When {@link #settle} is wanted next; empty while only news can change anything. */
    public Optional<Duration> nextDeadline(RaftReport report, Duration now) {
        if (!report.leads() || acting.isPresent()) {
            return Optional.empty();
        }
        Duration patience = now.minus(report.formerLeaseAge());
        if (patience.compareTo(now) > 0) {
            return Optional.of(patience);
        }
        return reign.map(r -> r.begunAt.plus(BEGIN_AGAIN))
                .or(() -> readySince.map(since -> since.plus(HYSTERESIS)))
                .map(due -> due.compareTo(now) > 0 ? due : now.plus(BEGIN_AGAIN));
    }

    /** Assigns itself a new epoch where it has none, or where that one cannot be had. */
    private void begin(Duty duty, RaftReport report, List<RaftOrder> orders, Duration now) {
        if (reign.isEmpty()
                ? duty == Duty.TAKE_OVER || (duty == Duty.LEAD && !isReplaced(report, now) && mayTakeOver(now))
                : needsHigherEpoch(reign.get(), report)) {
            long known = Math.max(report.epoch(), bully.highestKnown());
            long epoch = Epochs.nextOfRaft(
                    followsOnALostGroup(report) || (report.epoch() == 0 && EpochSkips.wasLedByRaft(known))
                            ? bully.skips().pastLostVoters(known)
                            : bully.skips().forAnyLeader(known));
            reign = Optional.of(new Reign(report.term(), epoch, now, false));
            orders.add(beginOrder(report, epoch));
        } else {
            reign.filter(r -> !isApplied(r, report))
                    .filter(r -> now.minus(r.begunAt).compareTo(BEGIN_AGAIN) >= 0)
                    .ifPresent(r -> {
                        reign = Optional.of(new Reign(r.term, r.epoch, now, r.claimed));
                        orders.add(beginOrder(report, r.epoch));
                    });
        }
    }

    private boolean needsHigherEpoch(Reign r, RaftReport report) {
        boolean applied = isApplied(r, report);
        if (!applied && report.epoch() >= r.epoch) {
            return true;
        }
        if (!r.claimed) {
            return applied && bully.highestKnown() >= r.epoch;
        }
        boolean lost = applied && bully.raftLeads() == 0 && !bully.raftClaimUnderWay();
        return lost || bully.raftClaimRefused() || bully.raftOvertaken();
    }

    /**
     * A term's first epoch is claimed at once, to keep a failover short. A later one waits until the log has it: after a pause, the peer
     * may report a term that has ended, and a claim would then force the successor into a new epoch.
     */
    private List<BullyEffect> claim(RaftReport report, Duration now) {
        Optional<Reign> due = reign.filter(r -> !r.claimed && (r.term != claimedTerm || isApplied(r, report)));
        if (due.isEmpty()) {
            return List.of();
        }
        Reign r = due.get();
        claimedTerm = r.term;
        reign = Optional.of(new Reign(r.term, r.epoch, r.begunAt, true));
        return bully.claimForRaft(r.epoch, now);
    }

    /** Lock tokens skip in a new log, and if epochs have skipped since the log's last one. Those of a new cluster start at 1. */
    private RaftOrder beginOrder(RaftReport report, long epoch) {
        boolean hasPast = report.epoch() > 0 || hadState || followsOnALostGroup(report);
        // Members that outlive a group hand its epochs on without a skip.
        boolean mayLackLocks = report.epoch() == 0 || EpochSkips.skipped(report.epoch(), epoch);
        return new RaftOrder.Begin(report.term(), epoch, hasPast && mayLackLocks);
    }

    /** That was founded again, because one was lost, which may still elect leaders where nobody here hears of it. */
    private static boolean followsOnALostGroup(RaftReport report) {
        return report.holder().filter(holder -> !holder.equals(NOBODY)).isEmpty()
                && report.disk().filter(disk -> disk.incarnation() > 1).isPresent();
    }

    /** The successor's heartbeat can overtake the report that this peer has stepped down. */
    private boolean isReplaced(RaftReport report, Duration now) {
        return report.term() == handedOverTerm && bully.leadership(now).isByRaft();
    }

    /** At once where nobody leads; a leader of Bully's is left alone until Raft has led for a while. */
    private boolean mayTakeOver(Duration now) {
        boolean bullyLeads = bully.leadership(now)
                .source()
                .filter(Leadership.Source.BULLY::equals)
                .isPresent();
        return !bullyLeads || now.minus(readySince.orElse(now)).compareTo(HYSTERESIS) >= 0;
    }

    private List<BullyEffect> lead(boolean alone, RaftReport report, Duration now) {
        boolean mayBegin = reign.filter(r -> r.claimed && isApplied(r, report)).isPresent()
                && !report.formerLeaseAge().isNegative();
        return mayBegin ? bully.leadForRaft(alone, now) : List.of();
    }

    private void act(List<RaftOrder> orders) {
        Optional<Long> now = reign.map(Reign::epoch).filter(epoch -> bully.raftLeads() == epoch);
        if (!now.equals(acting)) {
            acting = now;
            orders.add(new RaftOrder.Act(now));
        }
    }

    private void end(List<BullyEffect> messages, Duration now) {
        if (reign.isPresent()) {
            reign = Optional.empty();
            messages.addAll(bully.endRaft(now));
        }
    }

    private boolean isApplied(Reign r, RaftReport report) {
        return report.epoch() == r.epoch && report.holder().filter(self::equals).isPresent();
    }
}
