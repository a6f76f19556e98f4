package io.ringrift.operator.model;

import io.fabric8.kubernetes.api.model.HasMetadata;

/**
 * Why an object of a cluster is not as it should be.
 *
 * @param kind of the object, such as Service
 * @param name of the object, in the cluster's namespace
 * @param taken somebody else's object has the name; else the API server refuses ours
 * @param words whose object it is, as the rest of a sentence; or the API server's own words
 * @param outage the request could not be judged, so the object may be valid
 */
public record Obstacle(String kind, String name, boolean taken, String words, boolean outage) {

    public Obstacle(String kind, String name, boolean taken, String words) {
        this(kind, name, taken, words, false);
    }

    /** Somebody else's object has the name. */
    public static Obstacle taken(HasMetadata object, String whose) {
        return new Obstacle(object.getKind(), object.getMetadata().getName(), true, whose);
    }

    /** The API server refuses it, in these words. */
    public static Obstacle refused(HasMetadata object, String words) {
        return new Obstacle(object.getKind(), object.getMetadata().getName(), false, words);
    }

    /** The API server has not answered yet, which is nothing to tell of so far. */
    public static Obstacle unanswered(HasMetadata object) {
        return refused(object, "");
    }

    /** The API server could not judge it, for this reason. */
    public static Obstacle outage(HasMetadata object, String words) {
        return new Obstacle(object.getKind(), object.getMetadata().getName(), false, words, true);
    }

    /** Whether it is {@link #unanswered}. */
    public boolean isUnanswered() {
        return words.isEmpty();
    }

    /** Whether the API server has refused it, or has left it unanswered for long. */
    public boolean isRefused() {
        return !taken && !isUnanswered();
    }

    /** The same with a clause before its words, if it has any. */
    public Obstacle prefaced(String clause) {
        return isUnanswered() ? this : new Obstacle(kind, name, taken, clause + ": " + words, outage);
    }

    /** Whether it is the workload itself: what is said of it is about the user's template. */
    public boolean isWorkload() {
        return kind.equals("StatefulSet");
    }

    /** Which object it is about, and what is the matter with it. */
    public String sentence() {
        return kind + " " + name + (taken ? " " : " is refused: ") + words;
    }
}
