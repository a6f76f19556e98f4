package io.ringrift.client;

import java.time.Duration;
import java.util.Objects;
import java.util.Optional;

/** Why an attempt failed, and whether the work is tried again. Thrown by a {@link WorkFunction}, or passed to {@link WorkQueue#fail}. */
public final class WorkFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private static final Duration LONGEST_PAUSE = Duration.ofDays(30);
    private static final int MAX_REASON_CHARACTERS = 250;

    private enum Kind {
        RETRY,
        POSTPONE,
        FOR_GOOD
    }

    private final Kind kind;
    /** null: as the work says itself. */
    private final Duration pause;

    private WorkFailure(String why, Kind kind, Duration pause) {
        super(why);
        if (pause != null && pause.compareTo(LONGEST_PAUSE) > 0) {
            throw new IllegalArgumentException(
                    "A pause of " + pause + " is refused: it can be up to 30 days. Its reason was: " + why);
        }
        this.kind = kind;
        this.pause = pause == null ? null : Patience.longer(Duration.ZERO, pause);
    }

    /** The work is tried again, after the pause and up to the number of attempts with which it was submitted. */
    public static WorkFailure retry(String why) {
        return new WorkFailure(why, Kind.RETRY, null);
    }

    /**
     * The same, after this pause.
     *
     * @throws IllegalArgumentException it is longer than 30 days
     */
    public static WorkFailure retry(String why, Duration pause) {
        return new WorkFailure(why, Kind.RETRY, pause);
    }

    /**
     * The work cannot be done yet. It waits, and that costs no attempt.
     *
     * @param why is shown with the pending item
     * @throws IllegalArgumentException the pause is longer than 30 days
     */
    public static WorkFailure postpone(String why, Duration pause) {
        return new WorkFailure(why, Kind.POSTPONE, Objects.requireNonNull(pause, "pause"));
    }

    /** The work fails for good, however many attempts are left. */
    public static WorkFailure forGood(String why) {
        return new WorkFailure(why, Kind.FOR_GOOD, null);
    }

    /** The message, cut to size. */
    String text() {
        return ErrorText.cut(String.valueOf(getMessage()));
    }

    /** The start of the message, as the reason of a postponement. */
    String reason() {
        return ErrorText.cut(text().substring(0, Math.min(text().length(), MAX_REASON_CHARACTERS)));
    }

    /** The nearest failure that an agent accepts. */
    WorkFailure acceptable() {
        return new WorkFailure(text(), kind, pause);
    }

    boolean isForGood() {
        return kind == Kind.FOR_GOOD;
    }

    boolean isPostponement() {
        return kind == Kind.POSTPONE;
    }

    Optional<Duration> pause() {
        return Optional.ofNullable(pause);
    }
}
