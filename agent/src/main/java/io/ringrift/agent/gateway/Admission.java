package io.ringrift.agent.gateway;

import io.ringrift.agent.gateway.load.AnswerLimit;
import io.ringrift.agent.gateway.load.LargeResults;
import io.ringrift.agent.gateway.restore.RestoreGate;
import io.ringrift.agent.http.validation.Body;
import io.ringrift.agent.state.StateLog;
import io.ringrift.agent.state.forward.StateLogException;
import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.EntryKinds;
import io.ringrift.agent.state.model.QueueCommands;
import io.ringrift.agent.state.model.StateRequest;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Stands before the leader's log. It answers overviews without the log, and delays a request for a free lock until
 * those who have waited longer have had their turn. It refuses what has no room. On one event loop only.
 */
final class Admission {
    /** The longest delay. It is well below the timeout of a forwarded request. */
    private static final Duration LONGEST_DELAY = Duration.ofMillis(750);

    private static final long LOOK_AGAIN_MILLIS = 5;

    private final Vertx vertx;
    private final Supplier<Duration> clock;
    private final StateLog log;
    private final Intake intake;
    private final Waiters waiters;
    private final AnswerLimit answers;
    private final LargeResults results;
    private final Predicate<byte[]> awaitsRestore;
    /** The number of releases of each lock that are on their way through the log. */
    private final Map<String, Integer> releases = new HashMap<>();

    Admission(
            Vertx vertx,
            Supplier<Duration> clock,
            StateLog log,
            Intake intake,
            Waiters waiters,
            AnswerLimit answers,
            LargeResults results,
            Predicate<byte[]> awaitsRestore) {
        this.vertx = vertx;
        this.clock = clock;
        this.log = log;
        this.intake = intake;
        this.waiters = waiters;
        this.answers = answers;
        this.results = results;
        this.awaitsRestore = awaitsRestore;
    }

    /** Returns the encoded answer; fails with {@link StateLogException}. */
    Future<byte[]> submit(byte[] encoded) {
        if (awaitsRestore.test(encoded)) {
            return Future.failedFuture(RestoreGate.refusal());
        }
        StateRequest request;
        try {
            request = StateRequest.decode(encoded);
        } catch (IOException unreadable) {
            // The log refuses it in the words that the sender expects.
            return intake.submit(encoded);
        }
        if (encoded.length <= Body.MEDIUM_BYTES) {
            return answers.admit(request.command(), () -> submit(request, encoded));
        }
        // The limits on bodies bound these requests, and with them their answers.
        return request.command() instanceof Command.CompleteWork complete
                ? results.admit(complete, () -> intake.submit(encoded))
                : submit(request, encoded);
    }

    private Future<byte[]> submit(StateRequest request, byte[] encoded) {
        // Most requests concern no waiter.
        if (StateRequest.kind(encoded) < EntryKinds.CORDONS && !waiters.followsRequests()) {
            return intake.submit(encoded);
        }
        return switch (request.command()) {
            case QueueCommands.ReadEnded _
            when log.mayAct() && log.kinds().newest() < EntryKinds.SWEEPS ->
                Future.failedFuture(new StateLogException(
                        StateLogException.Kind.UPGRADE_PENDING, "A voter runs an earlier version, or is unreachable."));
            case Command.DowngradeTo(var kind)
            when isDowngraded(kind, EntryKinds.TAGGED) -> Future.succeededFuture(new Answer.Done().encode());
            case QueueCommands.Downgrade _
            when isDowngraded(EntryKinds.CORDONS, EntryKinds.SWEEPS) ->
                Future.succeededFuture(new Answer.Done().encode());
            case Command.Overview overview -> read(overview, request.epoch());
            case Command.AcquireLock acquire ->
                awaitTurn(acquire, clock.get().plus(LONGEST_DELAY))
                        .compose(turn -> intake.submit(encoded))
                        .onSuccess(answer -> noteGrant(acquire, answer));
            case Command.ClaimWork claim -> intake.submit(encoded).andThen(over -> waiters.answered(claim));
            case Command.ReleaseLock release -> release(release.name(), encoded);
            default -> intake.submit(encoded);
        };
    }

    /**
     * Whether a downgrade has nothing to do. A repeated one does go through the log, because a voter that has restarted
     * has forgotten it, unless an older voter already keeps leaders from upgrading.
     */
    private boolean isDowngraded(int target, int needed) {
        try {
            return log.mayAct()
                    && log.kinds().staysBelow(needed, target)
                    && log.readLocal(state -> state.isQueueReadableBy(target));
        } catch (StateLogException stopped) {
            return false;
        }
    }

    private Future<byte[]> release(String lock, byte[] encoded) {
        releases.merge(lock, 1, Integer::sum);
        return intake.submit(encoded)
                .andThen(applied -> releases.computeIfPresent(lock, (name, count) -> count > 1 ? count - 1 : null));
    }

    private Future<byte[]> read(Command.Overview overview, OptionalLong epoch) {
        try {
            if (!log.mayAct()) {
                throw new StateLogException(
                        StateLogException.Kind.NOT_LEADER, "This node is not the active Raft leader.");
            }
            long now = log.nowMillis();
            return Future.succeededFuture(
                    log.readLocal(state -> state.read(overview, epoch, now)).encode());
        } catch (StateLogException notLeader) {
            return Future.failedFuture(notLeader);
        }
    }

    private Future<Void> awaitTurn(Command.AcquireLock acquire, Duration latest) {
        boolean releasing = releases.containsKey(acquire.name());
        return waiters.wouldOvertake(acquire, releasing) && clock.get().compareTo(latest) < 0
                ? vertx.timer(LOOK_AGAIN_MILLIS, TimeUnit.MILLISECONDS).compose(over -> awaitTurn(acquire, latest))
                : Future.succeededFuture();
    }

    private void noteGrant(Command.AcquireLock acquire, byte[] answer) {
        if (!Receiver.isNothing(answer)) {
            waiters.granted(acquire);
        }
    }
}
