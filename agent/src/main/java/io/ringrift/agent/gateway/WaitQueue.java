package io.ringrift.agent.gateway;

import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.model.Command;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.function.Predicate;

/**
 * Who waits for what, in the order in which they came. No more are called than there is something for: all of them asking for one piece of work would cost the log
 * more than the work. Pure.
 *
 * @param <T> whoever waits
 */
final class WaitQueue<T> {
    private final Map<Command, Queue<Waiter<T>>> byWant = new HashMap<>();
    private int size;

    /** @param node of a claim; empty for one who waits for a result */
    private record Waiter<T>(T who, int wants, Optional<String> node) {}

    void add(Command command, T who) {
        Waiter<T> waiter = command instanceof Command.ClaimWork claim
                ? new Waiter<>(who, claim.max(), Optional.of(claim.node()))
                : new Waiter<>(who, 1, Optional.empty());
        byWant.computeIfAbsent(wanted(command), same -> new ArrayDeque<>()).add(waiter);
        size++;
    }

    /**
     * Those whose turn it is; they leave the line. Claims of cordoned nodes keep their places.
     *
     * @param gone whose turn does not count, because nobody waits there any more
     */
    List<T> call(ReplicatedState state, Predicate<T> gone) {
        List<T> called = new ArrayList<>();
        byWant.forEach((wanted, waiting) -> {
            Iterator<Waiter<T>> next = waiting.iterator();
            for (long left = state.offers(wanted); left > 0 && next.hasNext(); ) {
                Waiter<T> first = next.next();
                if (first.node.filter(state::isCordoned).isPresent()) {
                    continue;
                }
                next.remove();
                called.add(first.who);
                left -= gone.test(first.who) ? 0 : first.wants;
            }
        });
        leave(called.size());
        return called;
    }

    /** Those who do not wait any longer; they leave the line. */
    List<T> remove(Predicate<T> over) {
        List<T> removed = new ArrayList<>();
        byWant.values()
                .forEach(waiting -> waiting.removeIf(waiter -> over.test(waiter.who) && removed.add(waiter.who)));
        leave(removed.size());
        return removed;
    }

    int size() {
        return size;
    }

    private void leave(int count) {
        size -= count;
        if (count > 0) {
            byWant.values().removeIf(Queue::isEmpty);
        }
    }

    /** The same for all who wait for the same. */
    private static Command wanted(Command command) {
        return switch (command) {
            case Command.ClaimWork(var node, var types, var max) -> new Command.ClaimWork("", types, 1);

            default -> command;
        };
    }
}
