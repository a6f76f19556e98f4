package io.ringrift.agent.state.jobs;

import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.RowCodec;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Answer.JobState;
import io.ringrift.agent.state.model.Budget;
import io.ringrift.agent.state.model.Job;
import io.ringrift.agent.state.model.Job.Status;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.work.WorkIndex;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Jobs and the nodes that they were given to. */
public final class JobTable {
    private static final int PAGE_BYTES = 1 << 20;
    private static final byte[] NOTHING = "null".getBytes(StandardCharsets.US_ASCII);

    private final Budget budget;
    private final NavigableMap<String, Job> jobs = new TreeMap<>();
    private final NavigableSet<Job> ended =
            new TreeSet<>(Comparator.comparingLong(Job::changedMillis).thenComparing(Job::id));

    public JobTable(Budget budget) {
        this.budget = budget;
    }

    /** Gives a job to a node; one that is there already is given to this node from now on. */
    public Job assign(String id, String node, byte[] details, long now) {
        return store(new Job(id, node, details, Status.ASSIGNED, now, now, NOTHING));
    }

    public Job start(String id, Optional<String> node, long now) {
        Job job = in(id, node, "started", Set.of(Status.ASSIGNED));
        return store(job.with(Status.RUNNING, NOTHING, now));
    }

    public Job end(String id, Optional<String> node, boolean success, byte[] outcome, long now) {
        Job job = success
                ? in(id, node, "completed", Set.of(Status.RUNNING))
                : in(id, node, "failed", Set.of(Status.ASSIGNED, Status.RUNNING));
        return store(job.with(success ? Status.COMPLETED : Status.FAILED, outcome, now));
    }

    /**
     * A page ends before its limit where its jobs grow large.
     *
     * @param down nodes that are FAILED or LEFT
     */
    public Answer list(Optional<String> node, Optional<String> after, int limit, Set<String> down) {
        List<JobState> page = new ArrayList<>();
        int bytes = 0;
        NavigableMap<String, Job> from =
                after.map(id -> jobs.tailMap(id, false)).orElse(jobs);
        for (Job job : from.values()) {
            if (node.filter(wanted -> !wanted.equals(job.node())).isPresent()) {
                continue;
            }
            bytes += job.details().length + job.outcome().length;
            if (page.size() == limit || (bytes > PAGE_BYTES && !page.isEmpty())) {
                return new Answer.Jobs(page, true);
            }
            page.add(state(job, down));
        }
        return new Answer.Jobs(page, false);
    }

    public static JobState state(Job job, Set<String> down) {
        return new JobState(job, !job.status().isFinished() && down.contains(job.node()));
    }

    /** Nodes with jobs that have not ended. */
    public Set<String> nodes() {
        Set<String> nodes = new TreeSet<>();
        for (Job job : jobs.values()) {
            if (!job.status().isFinished()) {
                nodes.add(job.node());
            }
        }
        return nodes;
    }

    /** @throws Refused where it has not ended */
    public Job delete(String id) {
        Job job = in(id, Optional.empty(), "deleted before it has ended", Set.of(Status.COMPLETED, Status.FAILED));
        remove(job);
        return job;
    }

    public Optional<Job> find(String id) {
        return Optional.ofNullable(jobs.get(id));
    }

    public Optional<Job> oldestFinished() {
        return ended.isEmpty() ? Optional.empty() : Optional.of(ended.first());
    }

    /** Forgets what ended long ago. */
    public void advance(long now) {
        while (isDue(now)) {
            remove(ended.first());
        }
    }

    /** Whether {@link #advance} would forget a job. */
    public boolean isDue(long now) {
        return ended.size() > WorkIndex.KEPT_ITEMS
                || (!ended.isEmpty() && ended.first().changedMillis() + WorkIndex.KEPT_MILLIS <= now);
    }

    public void write(Encoder out, RowCodec<Job> codec) throws IOException {
        out.many(jobs.values(), codec::write);
    }

    public TableReader rows(RowCodec<Job> codec) {
        return new TableReader(in -> {}, in -> put(codec.read(in)));
    }

    public int size() {
        return jobs.size();
    }

    private Job store(Job job) {
        Job before = jobs.get(job.id());
        long size = before == null ? 0 : before.size();
        budget.require(job.size() - size, unfinished(job) - unfinished(before));
        if (before != null) {
            remove(before);
        }
        put(job);
        return job;
    }

    private static long unfinished(Job job) {
        return job == null || job.status().isFinished() ? 0 : job.size();
    }

    private void put(Job job) {
        budget.add(job.size(), job.status().isFinished());
        jobs.put(job.id(), job);
        if (job.status().isFinished()) {
            ended.add(job);
        }
    }

    /** Forgets a job. */
    public void remove(Job job) {
        jobs.remove(job.id());
        ended.remove(job);
        budget.remove(job.size(), job.status().isFinished());
    }

    private Job in(String id, Optional<String> node, String what, Set<Status> from) {
        Job job = jobs.get(id);
        if (job == null) {
            throw new Refused(Answer.Code.NOT_FOUND, "There is no job " + id + ".");
        }
        if (node.filter(by -> !by.equals(job.node())).isPresent()) {
            throw new Refused(
                    Answer.Code.NOT_CLAIMANT,
                    "Job " + id + " was given to " + job.node() + ", so it cannot be " + what + " by " + node.get()
                            + ".",
                    Map.of("job_id", id, "node_id", job.node()));
        }
        if (!from.contains(job.status())) {
            String status = job.status().name().toLowerCase(Locale.ROOT);
            throw new Refused(
                    Answer.Code.WRONG_STATE,
                    "Job " + id + " is " + status + ", so it cannot be " + what + ".",
                    Map.of("job_id", id, "status", status));
        }
        return job;
    }
}
