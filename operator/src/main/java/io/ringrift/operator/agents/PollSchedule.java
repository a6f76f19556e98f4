package io.ringrift.operator.agents;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Whose turn it is to be asked, of however many: up to {@value #FEW} each once in a period, evenly spread over it; of more so many a second that all of them
 * together cost the same. Pure; not safe for use by several threads.
 */
final class PollSchedule<T> {
    /** Connections to so many are kept open, and to ask costs little; to more a question may take a handshake. */
    static final int FEW = 100;

    private final double mostInASecond;
    private final double periodSeconds;
    /** Who was not asked for longest comes first. */
    private final Set<T> order = new LinkedHashSet<>();

    private double due;
    private Duration last = Duration.ZERO;

    /**
     * @param period between two turns of the same, as long as there are few
     * @param mostInASecond where there are more
     */
    PollSchedule(Duration period, int mostInASecond) {
        this.periodSeconds = period.toNanos() / 1e9;
        this.mostInASecond = mostInASecond;
    }

    /** Adds it, as one that was asked just now; does nothing where it is known. */
    void add(T one) {
        order.add(one);
    }

    void remove(T one) {
        order.remove(one);
    }

    /** It was asked out of turn: its next one is a round away. */
    void asked(T one) {
        if (order.remove(one)) {
            order.add(one);
        }
    }

    /** @param now since any fixed moment; never falls */
    List<T> next(Duration now) {
        double elapsed = now.minus(last).toNanos() / 1e9;
        last = now;
        // After a pause nobody is asked twice, and not all at once.
        due = Math.min(due + elapsed * rate(), Math.min(order.size(), Math.max(1, rate())));
        List<T> turn = new ArrayList<>();
        while (due >= 1) {
            due--;
            T one = order.iterator().next();
            asked(one);
            turn.add(one);
        }
        return turn;
    }

    int size() {
        return order.size();
    }

    boolean isFew() {
        return order.size() <= FEW;
    }

    private double rate() {
        double all = order.size() / periodSeconds;
        return isFew() ? all : Math.min(mostInASecond, all);
    }
}
