package io.ringrift.agent.state.work;

import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.codec.TableReader;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.Rules;
import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.model.WorkSummary;
import io.ringrift.agent.state.model.released.ForgottenIds;
import io.ringrift.agent.state.timeline.EndCursor;
import io.ringrift.agent.state.timeline.Retention;
import java.io.IOException;
import java.util.Map;
import java.util.function.LongPredicate;

/**
 * Numbers the ends of items, and remembers how long they stay and which were forgotten.
 * Every end takes the next value of one counter, so items that end in the same millisecond still have an order. The
 * counter never falls behind the time in microseconds, so it also rises across a restore into a new cluster.
 */
final class EndedWork {

    final ForgottenIds forgotten = new ForgottenIds();

    Retention retention = Retention.DEFAULT;

    private long counter;
    private long restoreCounter;

    /** Gives a finished item its number, and takes it from one that is pending again. */
    WorkItem numbered(WorkItem item, LongPredicate isTaken) {
        long number = item.timeline().endNumber();
        if (!item.status().isFinished()) {
            return number == 0 ? item : item.with(item.timeline().withEndNumber(0));
        }
        // Only a backup that was tampered with has a number twice.
        if (number == 0 || isTaken.test(number)) {
            return item.with(item.timeline().withEndNumber(next(item.changedMillis())));
        }
        counter = Math.max(counter, number);
        return item;
    }

    long counter() {
        return counter;
    }

    /** Whether the cursor is from before a restore, or from another cluster. */
    boolean isOutdated(EndCursor cursor) {
        return !cursor.equals(EndCursor.START) && (cursor.issued() < restoreCounter || cursor.issued() > counter);
    }

    void noteForgotten(WorkSummary item, long now) {
        forgotten.add(item, next(now), retention.completedMillis(), now);
    }

    void noteRestore(long now) {
        restoreCounter = next(now);
    }

    boolean wasCompleted(String id, long now) {
        return forgotten.wasCompleted(id, retention.completedMillis(), now);
    }

    Refused notFound(String id, Rules rules) {
        if (!forgotten.mayContain(id)) {
            return new Refused(Answer.Code.NOT_FOUND, "There is no work " + id + ".");
        }
        String stays = retention.isDeferred()
                ? "finished work stays for a limited time"
                : "completed work stays for " + text(retention.completedMillis()) + " and failed work for "
                        + text(retention.failedMillis());
        // Stored logs must give the answers of their time.
        String advice = rules.archives()
                ? "or less if finished work fills its room. Read results sooner, or submit the work as a sweep (map),"
                        + " whose results stay until they are collected."
                : "or less if the replicated state is full. To keep a result until you have read it, use map or hold_seconds.";
        return new Refused(
                Answer.Code.NOT_FOUND,
                "There is no work " + id + ". It may have finished and been forgotten: " + stays + " (spec.work.keep), "
                        + advice,
                Map.of("reason", "forgotten", "work_id", id));
    }

    void continueFrom(EndedWork before) {
        counter = Math.max(counter, before.counter);
        retention = before.retention;
    }

    /** Makes this equal to what an older snapshot gives. */
    void reset() {
        forgotten.reset();
        retention = Retention.DEFAULT;
        counter = 0;
        restoreCounter = 0;
    }

    void write(Encoder out) throws IOException {
        retention.write(out);
        forgotten.write(out.number(counter).number(restoreCounter));
    }

    TableReader rows() {
        return new TableReader(
                in -> {
                    retention = Retention.read(in);
                    counter = Math.max(counter, in.number());
                    restoreCounter = in.number();
                    forgotten.readHead(in);
                },
                forgotten::readRow);
    }

    /** The time is capped so that a wrong clock cannot push the counter beyond what a backup may hold. */
    private long next(long millis) {
        counter = Math.max(counter + 1, Math.min(millis, 1L << 42) * 1_000);
        return counter;
    }

    private static String text(long millis) {
        long seconds = millis / 1_000;
        if (seconds % 3_600 != 0) {
            return seconds + " s";
        }
        long hours = seconds / 3_600;
        return hours > 24 && hours % 24 == 0 ? hours / 24 + " days" : hours + " h";
    }
}
