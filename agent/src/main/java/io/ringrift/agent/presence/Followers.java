package io.ringrift.agent.presence;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The programs in this pod that follow the list of peers. Not thread-safe.
 *
 * @param <C> identifies a connection
 */
public final class Followers<C> {
    public static final int LIMIT = 256;

    /** How long a follower lasts after an answer. It outlasts a pause of 2 s, and finds a frozen program within 8 s. */
    private static final Duration LEASE = Duration.ofSeconds(5);

    private final Map<String, Follower<C>> followers = new HashMap<>();

    /** A follower has no expiry while the agent holds its request. */
    private record Follower<C>(C connection, boolean untilDisconnect, Optional<Duration> expiry) {}

    /** Returns false if the follower is new, and the limit is reached. */
    public boolean asked(String id, C connection, boolean untilDisconnect) {
        if (followers.size() >= LIMIT && !followers.containsKey(id)) {
            return false;
        }
        followers.put(id, new Follower<>(connection, untilDisconnect, Optional.empty()));
        return true;
    }

    public void answered(String id, C connection, Duration now) {
        Follower<C> follower = followers.get(id);
        if (follower != null && follower.connection.equals(connection)) {
            followers.put(id, new Follower<>(connection, follower.untilDisconnect, Optional.of(now.plus(LEASE))));
        }
    }

    /** Between requests this ends only those who asked for it, because curl closes its connection each time. */
    public void disconnected(C connection) {
        followers
                .values()
                .removeIf(follower -> follower.connection.equals(connection)
                        && (follower.untilDisconnect || follower.expiry.isEmpty()));
    }

    public void remove(String id) {
        followers.remove(id);
    }

    public void expire(Duration now) {
        followers
                .values()
                .removeIf(follower ->
                        follower.expiry.filter(end -> end.compareTo(now) <= 0).isPresent());
    }

    public Optional<Duration> nextExpiry() {
        return followers.values().stream()
                .flatMap(follower -> follower.expiry.stream())
                .min(Duration::compareTo);
    }

    public boolean isEmpty() {
        return followers.isEmpty();
    }
}
