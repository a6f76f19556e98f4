package io.ringrift.operator.pool;

/**
 * Why something is so: in a word for tools, and in a sentence for people.
 *
 * @param outage the API server could not judge a request, so the spec may be valid
 */
public record Reason(String reason, String message, boolean outage) {

    public Reason(String reason, String message) {
        this(reason, message, false);
    }
}
