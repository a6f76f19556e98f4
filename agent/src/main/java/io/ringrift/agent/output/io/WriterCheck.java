package io.ringrift.agent.output.io;

import io.ringrift.agent.http.message.ApiException;
import io.ringrift.agent.http.message.ErrorCode;
import io.ringrift.agent.output.AttemptKey;
import io.ringrift.agent.output.ItemKey;
import io.ringrift.agent.state.model.WorkItem;
import io.vertx.core.Future;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.Supplier;

/**
 * Decides who may write an attempt's output: the node that claimed it. It may go on after the item was taken from it,
 * because what a job prints while it is stopped explains a timeout. On the REST server's event loop only.
 */
final class WriterCheck {
    private static final int MAX_REMEMBERED = 4_096;
    private static final Duration CHECK_AGAIN = Duration.ofMinutes(1);

    private final WorkLookup items;
    private final Supplier<Duration> clock;
    private final SequencedMap<OutputWriter, Grant> grants = new LinkedHashMap<>();

    private record Grant(ItemKey item, Duration checkedAt) {}

    WriterCheck(WorkLookup items, Supplier<Duration> clock) {
        this.items = items;
        this.clock = clock;
    }

    /** @param first the attempt's output begins here, so what is remembered may be of an earlier item with this id */
    Future<AttemptKey> check(OutputWriter writer, boolean first) {
        Optional<Grant> known = Optional.ofNullable(grants.get(writer)).filter(grant -> !first);
        if (known.isPresent() && clock.get().minus(known.get().checkedAt()).compareTo(CHECK_AGAIN) < 0) {
            return Future.succeededFuture(new AttemptKey(known.get().item(), writer.attempt()));
        }
        return items.confirm(writer.id(), item -> item.status().isHeld() && isLatest(writer, item))
                .map(item -> {
                    ItemKey key = ItemKey.of(item);
                    if (!isLatest(writer, item) && !known.map(Grant::item).equals(Optional.of(key))) {
                        throw refusal(writer, item);
                    }
                    grants.putLast(writer, new Grant(key, clock.get()));
                    if (grants.size() > MAX_REMEMBERED) {
                        grants.pollFirstEntry();
                    }
                    return new AttemptKey(key, writer.attempt());
                });
    }

    private static boolean isLatest(OutputWriter writer, WorkItem item) {
        return !writer.isOfEarlierItem(item)
                && item.attempt() == writer.attempt()
                && item.claimant().equals(Optional.of(writer.node()));
    }

    private static ApiException refusal(OutputWriter writer, WorkItem item) {
        JsonObject details = new JsonObject().put("work_id", item.id()).put("attempt", item.attempt());
        String attempt = "Attempt " + writer.attempt() + " of work " + item.id();
        if (writer.isOfEarlierItem(item)) {
            return new ApiException(
                    ErrorCode.STALE_ATTEMPT,
                    attempt + " belongs to an earlier item with this id, so its output is rejected.",
                    details);
        }
        return item.attempt() == writer.attempt()
                ? new ApiException(
                        ErrorCode.NOT_CLAIMANT,
                        attempt + " was not claimed by " + writer.node() + ", so its output is rejected.",
                        details)
                : new ApiException(
                        ErrorCode.STALE_ATTEMPT,
                        attempt + " is not the latest, which is " + item.attempt() + ", so its output is rejected.",
                        details);
    }
}
