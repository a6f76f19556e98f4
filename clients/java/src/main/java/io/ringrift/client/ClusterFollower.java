package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Follows the leader and the members, for one thread. It polls, because a stream that its reader abandons could not
 * close a connection to {@code /events}.
 */
final class ClusterFollower {
    private static final Duration POLL = Duration.ofMillis(500);

    /** An agent has joined with its first peer's answer. This is the time for the other answers. */
    private static final Duration AFTER_JOIN = Duration.ofSeconds(1);

    /** One attempt ends before the whole call does, so that the next agent is asked if one is frozen. */
    private static final Patience PATIENCE = new Patience(Duration.ofSeconds(2), Duration.ofMillis(1500));

    private static final int FAILURES_BEFORE_WARNING = 20;

    private final ReportedView reported = new ReportedView();
    private Api api;
    private Optional<ApiException> tokenRefusal = Optional.empty();
    private Duration pause = Duration.ZERO;
    private long failures;

    ClusterFollower(Api api) {
        this.api = api.with(PATIENCE);
    }

    /** Waits for the next poll, and returns its changes. The list may be empty. */
    List<ClusterChange> next() {
        Transport.sleep(pause, "the wait for changes");
        pause = POLL;
        try {
            List<Member> members = membersOnceJoined();
            if (failures == 0) {
                return reported.update(members, leader(), System.nanoTime(), Instant.now());
            }
            failures = 0;
            pause = AFTER_JOIN;
        } catch (ApiException refused) {
            if (refused.status() >= 500 || refused.is("TOO_MANY_REQUESTS", "UNKNOWN")) {
                failed(refused);
            } else if (tokenRefusal.isEmpty() && refused.is("UNAUTHORIZED", "FORBIDDEN")) {
                // Inside the cluster, these routes need no token, but refuse one whose role does not include them.
                tokenRefusal = Optional.of(refused);
                api = new Api(api.transport().anonymous(), api.epoch(), PATIENCE);
                pause = Duration.ZERO;
            } else {
                throw tokenRefusal.orElse(refused);
            }
        } catch (UnreachableException silent) {
            failed(silent);
        }
        return List.of();
    }

    /** An agent that lists only itself may not have heard its peers yet. It then answers {@code NOT_READY}. */
    private List<Member> membersOnceJoined() {
        List<Member> members = Member.allOf(api.get("/members"));
        if (members.size() > 1) {
            return members;
        }
        api.with(Patience.of(Duration.ZERO)).get("/health/ready");
        return Member.allOf(api.get("/members"));
    }

    /** Each leader is reported once, so {@code isSelf} must not depend on its lease at that moment. */
    private Leader leader() {
        JsonNode answer = api.get("/leader");
        Leader named = Leader.of(answer);
        return new Leader(
                named.nodeId(),
                named.epoch(),
                named.source(),
                named.address(),
                named.isSelf() || answer.has("since_epoch"));
    }

    private void failed(RingRiftException failure) {
        if (++failures == FAILURES_BEFORE_WARNING) {
            Log.write(
                    Level.WARNING, "Cannot follow the leader and the members: " + failure.getMessage() + " Retrying.");
        }
    }
}
