package io.ringrift.agent.history;

import io.ringrift.agent.history.AttemptModel.Step;
import io.ringrift.agent.history.QueueClient.Batch;
import io.ringrift.agent.history.QueueClient.Claim;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** One client that submits, works on and collects work items. */
final class QueueWorkload implements Runnable {
    /** One for each of a chapter's feeds. */
    static final int CLIENTS = 3;

    private static final List<Step> STEPS = List.of(Step.values());
    private static final long HEARTBEAT_NANOS = QueueChapter.LEASE.toNanos() * 3 / 10;

    private final int index;
    private final StateClient agents;
    private final SplittableRandom random;
    private final Supplier<Optional<Chapter>> chapters;
    private final Counts counts;

    /** @param chapters enters the present chapter; empty when the history is over */
    QueueWorkload(
            int index,
            StateClient agents,
            SplittableRandom random,
            Supplier<Optional<Chapter>> chapters,
            Counts counts) {
        this.index = index;
        this.agents = agents;
        this.random = random;
        this.chapters = chapters;
        this.counts = counts;
    }

    @Override
    public void run() {
        Chapter.forEachStep(chapters, random, chapter -> step(chapter.queue));
    }

    private void step(QueueChapter chapter) {
        QueueClient client = new QueueClient("w" + index, agents, chapter, counts);
        // A record keeps few ranges of numbers, so only in rising order is a new number sure not to count as a rerun.
        // So a sweep has one submitter, which does not go past a request that may still arrive.
        if (index == 0 && random.nextInt(4) == 0 && !chapter.hasUnansweredSweepSubmission()) {
            submitToSweep(client, batch(chapter));
        }
        switch (random.nextInt(13)) {
            case 0 -> client.submit(batch(chapter));
            case 1, 2, 3, 4 -> client.claim(1).forEach(claim -> work(client, claim));
            case 5, 6 -> completeInBulk(client);
            case 7, 8, 9 -> collect(client, chapter.feeds.get(index));
            case 10 -> readAny(client, List.copyOf(chapter.ids()));
            case 11 -> client.readSweep();
            default -> client.sendSweepHeartbeat();
        }
    }

    private Batch batch(QueueChapter chapter) {
        List<Integer> numbers =
                Stream.generate(chapter::nextNumber).limit(random.nextInt(1, 5)).toList();
        return new Batch(numbers, random.nextBoolean(), true);
    }

    private void submitToSweep(QueueClient client, Batch batch) {
        if (random.nextInt(4) > 0) {
            client.submitToSweep(batch);
            return;
        }
        // A late repeat would rightly add a forgotten item again or renew a hold, so these have neither.
        Batch repeatable = new Batch(batch.numbers(), false, false);
        client.submitToSweep(repeatable);
        client.submitToSweep(repeatable);
    }

    private void work(QueueClient client, Claim claim) {
        if (client.report(claim, Step.START) != 200) {
            return;
        }
        if (claim.attempt() > 1) {
            client.report(claim.previous(), STEPS.get(random.nextInt(STEPS.size())));
        }
        // Some jobs take longer than the lease, so only their heartbeats keep them.
        for (int left = random.nextInt(8) == 0 ? 5 : 0; left > 0; left--) {
            LockSupport.parkNanos(HEARTBEAT_NANOS);
            if (client.report(claim, Step.HEARTBEAT) >= 400) {
                return;
            }
        }
        switch (random.nextInt(8)) {
            // The worker dies, and its claim expires.
            case 0 -> client.report(claim, Step.HEARTBEAT);
            case 1, 2 -> client.report(claim, Step.FAIL_AND_RETRY);
            case 3, 4, 5 -> client.report(claim, claim.mayFail() ? Step.FAIL : Step.COMPLETE);
            default -> client.report(claim, Step.COMPLETE);
        }
    }

    private void completeInBulk(QueueClient client) {
        List<Claim> claims = client.claim(random.nextInt(1, 4));
        while (!claims.isEmpty()) {
            List<Claim> reports = claims.stream()
                    .map(claim -> claim.attempt() > 1 && random.nextInt(3) == 0 ? claim.previous() : claim)
                    .toList();
            claims = client.complete(reports, random.nextInt(3) == 0);
        }
    }

    /** Some held results are passed over, so that they have to outlast the retention. */
    private void collect(QueueClient client, FeedCheck.Reader feed) {
        List<String> held = client.follow(feed, random.nextBoolean() ? 2 : 100, random.nextInt(12) == 0);
        if (!held.isEmpty() && random.nextBoolean()) {
            client.acknowledge(held);
        }
    }

    private void readAny(QueueClient client, List<String> ids) {
        if (!ids.isEmpty()) {
            client.read(ids.get(random.nextInt(ids.size())));
        }
    }
}
