package io.ringrift.agent.succession;

import static io.ringrift.agent.time.Durations.max;
import static io.ringrift.agent.time.Durations.min;

import io.ringrift.agent.election.Leadership;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Decides when a client of this agent may start its function, and what the next leader is told about the functions
 * that ran here. docs/internals/succession.md has the safety argument. Pure, and not thread-safe.
 */
public final class Succession {
    public static final int TASK_LIMIT = LeadTasks.LIMIT;

    /** A client stops its function this long after the last answer that confirmed its leadership. */
    private static final Duration LOST_AFTER = Duration.ofSeconds(2);

    private static final Duration MARGIN = Duration.ofSeconds(1);

    /** With the grace, this is the time after which a silent client's function has ended. */
    private static final Duration SETTLE = LOST_AFTER.plus(MARGIN);

    private final LeadTasks tasks = new LeadTasks();
    private Leadership leadership = Leadership.none(0);
    private long sinceEpoch;
    private boolean mayAct;
    private Optional<Term> current = Optional.empty();

    /** The term before, if its successor was seen soon enough to be the next leader. */
    private Optional<Former> former = Optional.empty();

    /**
     * What a task is told.
     *
     * @param sinceEpoch the first epoch of this agent's unbroken leadership, or 0
     * @param leads this agent leads, its lease is valid, and no other task holds this task's name
     * @param mayStart every function of an earlier leader has ended
     */
    public record Answer(Optional<String> leader, long epoch, long sinceEpoch, boolean leads, boolean mayStart) {}

    /**
     * What a former leader tells its successor.
     *
     * @param epoch the successor's
     * @param quietFor for how long no client whose function may still run has been heard, at any earlier leader
     */
    public record Notice(String successor, long epoch, Duration quietFor) {}

    private static final class Term {
        final long firstEpoch;
        long epoch;
        final Duration began;
        Duration lastLed;
        Optional<Duration> inherited = Optional.empty();
        Optional<Duration> announced = Optional.empty();

        Term(long epoch, Duration now) {
            firstEpoch = epoch;
            this.epoch = epoch;
            began = now;
            lastLed = now;
        }

        Duration quietSince() {
            return min(began, inherited.orElse(began));
        }
    }

    private record Former(Term term, String successor, long epoch) {}

    /** Takes the agent's present view, and returns whether it differs from the last. Call it before any other method. */
    public boolean observe(Leadership seen, long since, boolean leads, Duration now) {
        boolean changed = !seen.equals(leadership) || leads != mayAct;
        leadership = seen;
        sinceEpoch = since;
        mayAct = leads;
        current.filter(term -> since > 0 && since <= term.epoch).ifPresent(term -> term.epoch = seen.epoch());
        current.filter(term -> seen.leader().isPresent() && seen.epoch() != term.epoch)
                .ifPresent(term -> end(term, now));
        if (leads) {
            current = current.or(() -> Optional.of(new Term(seen.epoch(), now)));
            current.get().lastLed = now;
        }
        return changed;
    }

    /** A leader that came between the two cannot have started a function in so short a gap. */
    private void end(Term term, Duration now) {
        Duration longestGap = min(MARGIN.plus(tasks.shortestGrace()), SETTLE);
        boolean isNext =
                leadership.epoch() > term.epoch && now.minus(term.lastLed).compareTo(longestGap) <= 0;
        former = leadership.leader().filter(any -> isNext).map(next -> new Former(term, next, leadership.epoch()));
        current = Optional.empty();
    }

    /** Registers a task, or notes that it is alive. Returns false if there are too many. */
    public boolean renew(String id, Duration grace, Duration now) {
        return renew(id, Optional.empty(), grace, now);
    }

    /** Of the tasks with one name, only one at a time is told that it leads. */
    public boolean renew(String id, Optional<String> name, Duration grace, Duration now) {
        return tasks.renew(id, name, grace, now);
    }

    /** For a task without a name, the number of live ones in other processes. A restarted process's former task falls silent too soon to count. */
    public long duplicates(String id, Duration now) {
        return tasks.find(id).filter(task -> task.name.isEmpty()).stream()
                .flatMap(task -> {
                    Duration since = max(task.firstHeard.plus(LOST_AFTER), now.minus(LOST_AFTER));
                    return tasks.withSameName(task)
                            .filter(other ->
                                    !other.process.equals(task.process) && other.lastHeard.compareTo(since) > 0);
                })
                .count();
    }

    /** The task's function has ended, or will never start. */
    public void release(String id, Duration now) {
        tasks.release(id, now);
    }

    /** A client that runs a function without registering a task has asked who leads. */
    public void heardUntracked(Duration now) {
        tasks.heardUntracked(now);
    }

    /**
     * A client without the credential polls with a task, which it can never release. Returns whether it may start. Such
     * clients get half of the table at most, and count as untracked beyond that.
     */
    public boolean poll(String id, Duration grace, Duration now) {
        // A poll must not renew a registered task, which would lose its name.
        String task = "poll " + id;
        if (!tasks.hasSpareRoomFor(task, now)) {
            heardUntracked(now);
            return false;
        }
        return renew(task, grace, now) && answer(task, now).mayStart();
    }

    /** Whether the task would get another answer than its last. */
    public boolean hasNews(String id, Duration now) {
        return tasks.find(id)
                .filter(task -> task.lastAnswer.equals(Optional.of(answerFor(task, now))))
                .isEmpty();
    }

    /** The answer to send to the task now. */
    public Answer answer(String id, Duration now) {
        Optional<LeadTasks.Task> found = tasks.find(id);
        if (found.isEmpty()) {
            return new Answer(leadership.leader(), leadership.epoch(), 0, false, false);
        }
        LeadTasks.Task task = found.get();
        Answer answer = answerFor(task, now);
        task.lastAnswer = Optional.of(answer);
        task.lastHeard = now;
        if (answer.leads()) {
            task.holdsNameUntil = now.plus(SETTLE).plus(task.grace);
        }
        if (answer.leads() && task.grant.isEmpty()) {
            task.grant = Optional.of(new LeadTasks.Grant(answer.epoch(), now));
        }
        return answer;
    }

    /** A process that restarts in the leader's pod also waits for the one that led there before it came. */
    private Answer answerFor(LeadTasks.Task task, Duration now) {
        boolean leads = mayAct && tasks.withSameName(task).noneMatch(other -> other.holdsName(now));
        boolean mayStart = leads
                && current.map(term -> quietSince(term, grant -> grant.at().compareTo(task.firstHeard) < 0))
                        .filter(since -> now.minus(since).compareTo(SETTLE.plus(task.grace)) >= 0)
                        .isPresent();
        return new Answer(leadership.leader(), leadership.epoch(), sinceEpoch, leads, mayStart);
    }

    /** Takes a former leader's notice. Returns false if this agent has not led under that epoch, or not yet. */
    public boolean inherit(long epoch, Duration quietFor, Duration now) {
        Optional<Term> named = Stream.concat(current.stream(), former.map(Former::term).stream())
                .filter(term -> term.firstEpoch <= epoch && epoch <= term.epoch)
                .findFirst();
        Duration since = now.minus(quietFor);
        named.ifPresent(term -> term.inherited = Optional.of(min(since, term.inherited.orElse(since))));
        return named.isPresent();
    }

    /** The notice to send now, if there is anything new to tell. */
    public Optional<Notice> takeNotice(Duration now) {
        if (former.isEmpty() || !mayAnnounce(former.get().term)) {
            return Optional.empty();
        }
        Term term = former.get().term;
        Duration since = quietSince(term, grant -> grant.epoch() <= term.epoch);
        boolean isNew =
                term.announced.filter(before -> before.compareTo(since) <= 0).isEmpty();
        // While a client is still heard, its function may be running, and the successor keeps its full wait.
        if (!isNew || now.minus(since).compareTo(SETTLE) < 0) {
            return Optional.empty();
        }
        term.announced = Optional.of(since);
        return Optional.of(new Notice(former.get().successor, former.get().epoch, now.minus(since)));
    }

    /** Whether a live client is still stopping its function, so that a notice would follow. */
    public boolean awaitsRelease(Duration now) {
        return former.flatMap(ended -> tasks.lastHeardTask(grant -> grant.epoch() <= ended.term.epoch))
                .filter(heard -> now.minus(heard).compareTo(LOST_AFTER) < 0)
                .isPresent();
    }

    /** The predecessor may have missed a short term, and have sent its own notice to a later leader. */
    private static boolean mayAnnounce(Term term) {
        return term.inherited.isPresent() || term.lastLed.minus(term.began).compareTo(SETTLE) >= 0;
    }

    private Duration quietSince(Term term, Predicate<LeadTasks.Grant> counts) {
        return tasks.lastHeard(counts)
                .map(heard -> max(heard, term.quietSince()))
                .orElseGet(term::quietSince);
    }
}
