package io.ringrift.agent.gateway.queue;

import io.ringrift.agent.gateway.load.AnswerLimit;
import io.ringrift.agent.state.StateLog;
import io.ringrift.agent.state.finished.FinishedItem;
import io.ringrift.agent.state.finished.Prepared;
import io.ringrift.agent.state.finished.SuppliedRows;
import io.ringrift.agent.state.finished.UnreadableRowException;
import io.ringrift.agent.state.forward.StateLogException;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.RoomCommands.SupplyRow;
import io.ringrift.agent.state.model.StateRequest;
import io.ringrift.agent.state.work.NeededRows.Purpose;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.Vertx;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Puts the rows that a command reads into the log ahead of it, so that no voter needs a file to apply it. A command that
 * cannot do without a row which this leader lacks is refused before the log. On one event loop only.
 */
public final class RowSupplier {
    /** So much is read and proposed at a time. Most commands need less, and share an entry with their rows. */
    private static final int PAGE_BYTES = 256 << 10;

    private final Vertx vertx;
    private final StateLog log;
    private final Function<byte[], Future<byte[]>> intake;
    private Future<?> latestBulk = Future.succeededFuture();

    /** @param intake proposes a request; those of one turn of the event loop stay together */
    public RowSupplier(Vertx vertx, StateLog log, Function<byte[], Future<byte[]>> intake) {
        this.vertx = vertx;
        this.log = log;
        this.intake = intake;
    }

    /** Proposes the command, and returns its encoded answer. */
    public Future<byte[]> submit(Command command, byte[] encoded) {
        Purpose purpose = Purpose.of(command);
        if (purpose == Purpose.NONE) {
            return intake.apply(encoded);
        }
        Supplier<Future<byte[]>> submit = () -> supplyAndPropose(command, purpose, encoded);
        return command instanceof QueueCommands.Bulk ? afterEarlierBulks(submit) : submit.get();
    }

    /** Each retry of many items changes what the next one selects. */
    private Future<byte[]> afterEarlierBulks(Supplier<Future<byte[]>> submit) {
        Future<byte[]> answer = latestBulk.transform(over -> submit.get());
        latestBulk = answer;
        return answer;
    }

    private Future<byte[]> supplyAndPropose(Command command, Purpose purpose, byte[] encoded) {
        List<FinishedItem> needed;
        try {
            needed = log.readLocal(state -> state.work().requests.neededRows.of(command));
        } catch (StateLogException stoppedOrLoading) {
            return Future.failedFuture(stoppedOrLoading);
        }
        if (needed.isEmpty()) {
            return intake.apply(encoded);
        }
        Promise<byte[]> answer = Promise.promise();
        supply(needed.iterator(), purpose, encoded, answer);
        return answer.future()
                .recover(failure -> failure instanceof UnreadableRowException unreadable
                        ? Future.succeededFuture(AnswerLimit.refusal(unreadable))
                        : Future.failedFuture(failure));
    }

    /** Completes {@code answer} itself, because a long chain of futures would overflow the stack. */
    private void supply(Iterator<FinishedItem> rest, Purpose purpose, byte[] command, Promise<byte[]> answer) {
        vertx.executeBlocking(() -> readPage(rest, purpose), false)
                .onComplete(
                        page -> {
                            List<Future<byte[]>> supplied =
                                    page.stream().map(intake).toList();
                            if (rest.hasNext()) {
                                Future.all(supplied)
                                        .onComplete(taken -> supply(rest, purpose, command, answer), answer::fail);
                            } else {
                                intake.apply(command).onComplete(answer);
                            }
                        },
                        answer::fail);
    }

    private static List<byte[]> readPage(Iterator<FinishedItem> rest, Purpose purpose) {
        List<byte[]> page = new ArrayList<>();
        for (long bytes = 0; bytes < PAGE_BYTES && rest.hasNext(); ) {
            FinishedItem item = rest.next();
            commands(item, purpose)
                    .forEach(command -> page.add(StateRequest.of(command).encode()));
            bytes += item.size();
        }
        return page;
    }

    private static List<SupplyRow> commands(FinishedItem item, Purpose purpose) {
        try {
            return SuppliedRows.commands(Prepared.item(item, true).get());
        } catch (UnreadableRowException unreadable) {
            if (purpose == Purpose.CHANGE || unreadable.isTemporary()) {
                throw unreadable;
            }
            return List.of(SuppliedRows.lacking(item));
        }
    }
}
