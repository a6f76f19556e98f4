package io.ringrift.agent.raft.group;

import io.ringrift.agent.config.AgentConfig;
import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.raft.Streak;
import io.ringrift.agent.raft.VoterStatus;
import java.time.Duration;
import java.util.Map;

/**
 * Decides whether this node sets aside its log of a group that never stored anything. Such a group
 * often has no volumes, so it loses most of its disks with its pods. Once no log is left, {@link
 * LostGroupDetector} lets the voters found another group.
 *
 * <p>This log alone proves nothing, because it may lag. So the configuration must know no state either, no other member
 * may report a loss, and no write can have been missed that was promised to last: either Raft has not led since the
 * mode was bully, or the cluster has no volumes by design. Pure, and not thread-safe.
 */
public final class UnusedLog {
    /** A node that was cut off gets the present configuration within this time, and the other logs' peers start. */
    private static final Duration PATIENCE = DiskLoss.STARTING;

    private final Streak candidate = new Streak();
    private boolean idleSinceBully;
    private Verdict verdict = Verdict.NONE;

    /** What happens to the log. */
    public enum Verdict {
        /** The log stays, and any loss is reported. */
        NONE,
        /** It is too early to report a loss. */
        WAIT,
        /** The peer stops so that its log can be read. Without a leader it does not apply its entries. */
        READ,
        /** The log has been read and holds state, so the loss is real. */
        KEEP,
        SET_ASIDE
    }

    /** Takes the configured mode and the source of the cluster's leader. */
    public void observe(boolean modeIsBully, boolean raftLeads) {
        idleSinceBully = !raftLeads && (idleSinceBully || modeIsBully);
    }

    /**
     * @param lost this node has found a majority of the disks gone
     * @param heard what each other member said last, to this run
     */
    public Verdict next(
            AgentConfig.Raft config, RaftReport report, boolean lost, Map<String, VoterStatus> heard, Duration now) {
        if (!mayBeUnused(config, report, heard)) {
            candidate.end();
            verdict = Verdict.NONE;
            return verdict;
        }
        PeerDisk disk = report.disk().orElseThrow();
        // A former voter may run no peer, and so finds no loss. Its log would still prevent a new group.
        candidate.look(lost || LostGroupDetector.areEmpty(config.voters(), heard), now);
        verdict = switch (verdict) {
            case NONE, WAIT -> beforeReading(now);
            case READ -> afterReading(disk, report);
            case KEEP, SET_ASIDE -> verdict;
        };
        return verdict;
    }

    /** Whether the last verdict needs the log without its peer. */
    public boolean stopsPeer() {
        return verdict == Verdict.READ || verdict == Verdict.SET_ASIDE;
    }

    /** Whether a loss that this node finds may still turn out to be none. */
    public boolean isUndecided() {
        return verdict == Verdict.WAIT || verdict == Verdict.READ;
    }

    private boolean mayBeUnused(AgentConfig.Raft config, RaftReport report, Map<String, VoterStatus> heard) {
        boolean hasLog = !report.logEmpty()
                && report.disk().map(PeerDisk::incarnation).orElse(0L) == config.recoveryGeneration() + 1;
        return (idleSinceBully || config.storage().promisesNoDurability())
                && config.enabled()
                && config.known().group().isEmpty()
                && hasLog
                && !report.holdsState()
                && heard.values().stream().noneMatch(VoterStatus::lost);
    }

    private Verdict beforeReading(Duration now) {
        if (candidate.hasLasted(PATIENCE, now)) {
            return Verdict.READ;
        }
        return candidate.holds() ? Verdict.WAIT : Verdict.NONE;
    }

    private static Verdict afterReading(PeerDisk disk, RaftReport report) {
        if (disk.unused()) {
            return Verdict.SET_ASIDE;
        }
        boolean unreadable =
                report.state() == RaftReport.State.FAILED && report.trouble().isPresent();
        return disk.end().isPresent() || unreadable ? Verdict.KEEP : Verdict.READ;
    }
}
