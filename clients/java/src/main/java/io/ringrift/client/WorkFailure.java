package io.ringrift.client;

import java.time.Duration;
import java.util.Optional;

/** Why an attempt failed, and whether the work is tried again. Thrown by a {@link WorkFunction}, or passed to {@link WorkQueue#fail}. */
public final class WorkFailure extends RuntimeException {
    private static final long serialVersionUID = 1;

    private static final Duration LONGEST_PAUSE = Duration.ofHours(1);

    private final boolean forGood;
    /** null: as the work says itself. */
    private final Duration pause;

    private WorkFailure(String why, boolean forGood, Duration pause) {
        super(why);
        this.forGood = forGood;
        this.pause = pause;
    }

    /** The work is tried again, after the pause and up to the number of attempts with which it was submitted. */
    public static WorkFailure retry(String why) {
        return new WorkFailure(why, false, null);
    }

    /** The same, after a pause of up to an hour. */
    public static WorkFailure retry(String why, Duration pause) {
        return new WorkFailure(why, false, pause);
    }

    /** The work fails for good, however many attempts are left. */
    public static WorkFailure forGood(String why) {
        return new WorkFailure(why, true, null);
    }

    /** The message, cut to size. */
    String text() {
        return ErrorText.cut(String.valueOf(getMessage()));
    }

    /** The nearest failure that an agent accepts. */
    WorkFailure acceptable() {
        Duration allowed =
                pause == null ? null : Patience.longer(Duration.ZERO, Patience.shorter(LONGEST_PAUSE, pause));
        return new WorkFailure(text(), forGood, allowed);
    }

    boolean isForGood() {
        return forGood;
    }

    Optional<Duration> pause() {
        return Optional.ofNullable(pause);
    }
}
