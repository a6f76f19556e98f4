package io.ringrift.agent.handover;

import io.ringrift.agent.handover.ProgramWatch.State;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Follows the programs that ask to lead, here and in the other members, and decides when this agent hands over.
 * docs/internals/succession.md has the rules. Pure, and not thread-safe.
 */
public final class Programs {
    /** A member reports with each answer to the leader's heartbeat, which comes every 2 s. */
    private static final Duration REPORT_LASTS = Duration.ofSeconds(10);

    private final LiveTasks tasks = new LiveTasks();
    private final ProgramWatch poller = new ProgramWatch();
    private final HandoverPlanner planner = new HandoverPlanner();
    private final StoppedCode stopped = new StoppedCode();
    private final Map<String, Heard> others = new HashMap<>();
    private Heard own = new Heard(ProgramReport.NONE, Duration.ZERO);

    private record Heard(ProgramReport report, Duration at) {}

    public void renewed(Renewal renewal, Duration now) {
        tasks.heard(renewal, now);
    }

    public void released(String task, TaskEnd end, Duration now) {
        tasks.released(task, end, now);
    }

    /** See {@link Renewal#connection}. */
    public void closed(Object connection, Duration now) {
        tasks.closed(connection, now);
    }

    /** A program without a task has asked who leads. */
    public void polled(boolean leads, Duration now) {
        poller.polled(leads, now);
    }

    /** What this member tells the others. */
    public ProgramReport report(Duration now) {
        int ready = tasks.count(group -> group.couldTakeOver(now));
        int expected = tasks.count(group -> !group.end(now).equals(Optional.of(TaskEnd.FINISHED)));
        State polls = poller.state(now);
        Duration since = ready == own.report.ready() && polls == own.report.poller() ? own.at : now;
        own = new Heard(new ProgramReport(ready, expected, polls, now.minus(since)), since);
        return own.report;
    }

    public void heard(String member, ProgramReport report, Duration now) {
        if (report.isEmpty()) {
            others.remove(member);
        } else {
            others.put(member, new Heard(report, now));
        }
    }

    /**
     * Returns the handover to offer now. Call it several times a second. A report may be outdated, so hand over only if
     * this returns the same member again after its answer has been {@link #heard}.
     */
    public Optional<Handover> tick(Candidates view, Duration now) {
        tasks.tick(view.leads(), now);
        others.values().removeIf(heard -> now.minus(heard.at).compareTo(REPORT_LASTS) > 0);
        Map<String, ProgramReport> reports = others.entrySet().stream()
                .filter(other -> view.members().contains(other.getKey()))
                .collect(Collectors.toMap(Map.Entry::getKey, other -> other.getValue().report));
        List<ProgramReport> all = Stream.concat(reports.values().stream(), Stream.of(report(now)))
                .filter(report -> !report.isEmpty())
                .toList();
        OwnPrograms here = here(now);
        stopped.observe(view.leads(), here, all, now);
        return planner.plan(view, here, reports, now);
    }

    /** The leader is about to hand over to this member. */
    public void offered(Attempts attempts, Duration now) {
        planner.inherit(attempts, now);
    }

    /** That member has refused the offer, or has not answered. */
    public void declined(String member, Duration now) {
        planner.declined(member, now);
    }

    /** That member has accepted the offer, but was not elected. */
    public void notElected(String member, Duration now) {
        planner.notElected(member, now);
    }

    /** Present if this agent leads, and some of the leader's code runs nowhere. */
    public Optional<Handover.Cause> stoppedCode() {
        return stopped.cause();
    }

    /** How many programs with tasks are alive here. */
    public int alive(Duration now) {
        return here(now).alive();
    }

    /** The value of {@code lead.program} in the status. */
    public String summary(Duration now) {
        OwnPrograms here = here(now);
        if (here.alive() > 0 || here.poller() == State.ASKING) {
            return "asking";
        }
        if (planner.backsOff()) {
            return "failing";
        }
        return here.ended() > 0 && here.poller() != State.SLOW
                ? "silent"
                : here.poller().token();
    }

    private OwnPrograms here(Duration now) {
        return new OwnPrograms(
                tasks.count(group -> group.end(now).isEmpty()),
                tasks.count(group -> group.end(now).isPresent()),
                tasks.count(group -> group.end(now).equals(Optional.of(TaskEnd.FAILED))) > 0,
                poller.state(now),
                now);
    }
}
