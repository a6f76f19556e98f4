package io.ringrift.agent.election.bully;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** The members that a claim asks again soon. A lower stage reaches each at its own time, and until then it abstains. */
final class Abstainers {
    private static final Duration RETRY = Duration.ofMillis(200);

    private final Set<String> members = new TreeSet<>();
    private Duration retryAt = Duration.ZERO;

    void add(String member, Duration now) {
        if (members.isEmpty()) {
            retryAt = now.plus(RETRY);
        }
        members.add(member);
    }

    List<String> takeDue(Duration now) {
        if (now.compareTo(retryAt) < 0) {
            return List.of();
        }
        List<String> due = List.copyOf(members);
        members.clear();
        return due;
    }

    Optional<Duration> deadline() {
        return members.isEmpty() ? Optional.empty() : Optional.of(retryAt);
    }
}
