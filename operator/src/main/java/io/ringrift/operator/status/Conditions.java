package io.ringrift.operator.status;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.ConditionBuilder;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.api.RingRiftClusterStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Builds the next list of conditions from the one before: the time of a transition stays where the status stays, so that
 * nothing is written while nothing changes.
 */
public final class Conditions {
    /** The API server takes no longer message. */
    private static final int LONGEST_MESSAGE = 4_096;

    private final List<Condition> previous;
    private final long generation;
    private final Instant now;
    private final Map<String, Condition> next = new LinkedHashMap<>();

    /**
     * @param generation of the resource that all of this is about
     * @param now for conditions that change
     */
    public Conditions(List<Condition> previous, long generation, Instant now) {
        this.previous = previous;
        this.generation = generation;
        this.now = now;
    }

    /** Begins with the conditions of a status that is being put together. */
    static Conditions changing(RingRiftClusterStatus status, RingRiftCluster recorded, Instant now) {
        var conditions = new Conditions(
                recorded.knownStatus().conditions(), recorded.getMetadata().getGeneration(), now);
        status.conditions().forEach(condition -> conditions.next.put(condition.getType(), condition));
        return conditions;
    }

    /**
     * @param status null: not known
     * @param reason one word
     * @param message a sentence
     */
    public void put(String type, Boolean status, String reason, String message) {
        String word = status == null ? "Unknown" : status ? "True" : "False";
        String since = previous.stream()
                .filter(condition -> type.equals(condition.getType()) && word.equals(condition.getStatus()))
                .map(Condition::getLastTransitionTime)
                .findFirst()
                .orElse(now.toString());
        next.put(
                type,
                new ConditionBuilder()
                        .withType(type)
                        .withStatus(word)
                        .withReason(reason)
                        .withMessage(shorten(message))
                        .withObservedGeneration(generation)
                        .withLastTransitionTime(since)
                        .build());
    }

    /** Puts a condition that is true if all those are that were put before; otherwise it repeats the first that is not. */
    public void putAllOf(String type, List<String> parts, String message) {
        parts.stream()
                .map(next::get)
                .filter(part -> !"True".equals(part.getStatus()))
                .findFirst()
                .ifPresentOrElse(
                        part -> put(type, false, part.getReason(), part.getMessage()),
                        () -> put(type, true, "AsSpecified", message));
    }

    /** Whether that condition has not been true for so long; false where it is still, or was never known. */
    boolean lasts(String type, Duration patience) {
        return previous.stream()
                .filter(condition -> type.equals(condition.getType()) && !"True".equals(condition.getStatus()))
                .anyMatch(condition -> "False".equals(condition.getStatus())
                        || !Instant.parse(condition.getLastTransitionTime())
                                .plus(patience)
                                .isAfter(now));
    }

    /** Takes over a condition that nothing new is known about. */
    void keep(String type) {
        previous.stream()
                .filter(condition -> type.equals(condition.getType()))
                .forEach(condition -> next.put(type, condition));
    }

    public List<Condition> list() {
        return List.copyOf(next.values());
    }

    private static String shorten(String message) {
        return message.length() <= LONGEST_MESSAGE ? message : message.substring(0, LONGEST_MESSAGE - 3) + "...";
    }
}
