package io.ringrift.agent.search;

import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Strikes once, at the nth message whose name has a prefix. Thread-safe. */
final class Trap {
    enum Timing {
        /** The strike affects the message, which arrives when its link is mended. */
        BEFORE,
        /** The message still arrives. */
        AFTER,
        /** The message arrives at the step {@code release}, even if newer connections have overtaken it. */
        LATE
    }

    private final String prefix;
    private final Timing timing;
    private final Consumer<Link> strike;
    private final CountDownLatch sprung = new CountDownLatch(1);
    private int remaining;

    Trap(String prefix, int nth, Timing timing, Consumer<Link> strike) {
        List<String> labels =
                Stream.of(MessageKind.values()).map(MessageKind::label).toList();
        if (labels.stream().noneMatch(label -> label.startsWith(prefix) || prefix.startsWith(label + ":"))) {
            throw new IllegalArgumentException("unknown message '" + prefix + "'; the messages are " + labels);
        }
        this.prefix = prefix;
        this.remaining = nth;
        this.timing = timing;
        this.strike = strike;
    }

    Timing timing() {
        return timing;
    }

    synchronized boolean springsAt(String message, Link link) {
        if (!message.startsWith(prefix) || --remaining != 0) {
            return false;
        }
        strike.accept(link);
        sprung.countDown();
        return true;
    }

    /** Returns whether it had not sprung. */
    synchronized boolean disarm() {
        remaining = 0;
        return sprung.getCount() > 0;
    }

    /** Returns whether it has sprung in time. */
    boolean await(long millis) throws InterruptedException {
        return sprung.await(millis, TimeUnit.MILLISECONDS);
    }
}
