package io.ringrift.operator.model;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * Something that went wrong although nobody asked for it.
 *
 * @param kind as agents write it, or {@link #CRASHED}; a newer agent may know more kinds
 * @param member to whom it happened
 * @param shadow the protocol decided nothing, so it had no effect
 */
public record Incident(String kind, String member, boolean shadow, Instant time) {
    public static final String CRASHED = "crashed";

    /**
     * Returns those that come after {@code last}, oldest first, with at least {@code gap} between any two. One fault
     * has several symptoms and witnesses, and agents repeat their reports; all of these count once.
     */
    public static List<Incident> distinct(Collection<Incident> reported, Instant last, Duration gap) {
        List<Incident> distinct = new ArrayList<>();
        for (Incident incident :
                reported.stream().sorted(Comparator.comparing(Incident::time)).toList()) {
            Instant previous = distinct.isEmpty() ? last : distinct.getLast().time();
            if (incident.time().isAfter(previous.plus(gap))) {
                distinct.add(incident);
            }
        }
        return distinct;
    }

    /** What happened, as a clause. */
    public String describe() {
        String what = switch (kind) {
            case "declared-dead" -> member + " was declared dead";
            case "leadership-lost" -> member + " lost leadership";
            case "fallback" -> member + " needed a fallback";
            case "fault" -> member + " had a faulty link or disk";
            case CRASHED -> "the agent of " + member + " crashed";
            default -> member + " reported " + kind;
        };
        return what + " at " + time.truncatedTo(ChronoUnit.SECONDS);
    }
}
