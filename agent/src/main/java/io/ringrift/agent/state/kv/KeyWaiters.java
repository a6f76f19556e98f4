package io.ringrift.agent.state.kv;

import io.ringrift.agent.state.model.Command;
import io.ringrift.agent.state.model.KeyCursor;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Requests that wait for keys to change. They are indexed by key and prefix, so a change costs nothing for those who
 * wait for other keys. Pure.
 *
 * @param <T> whoever waits
 */
public final class KeyWaiters<T> {
    private final Map<Target, List<Waiter<T>>> byTarget = new HashMap<>();
    private final NavigableSet<Integer> prefixLengths = new TreeSet<>();
    private KeyCursor seen = KeyCursor.START;
    private KeyCursor renewalMark = KeyCursor.START;
    private int size;

    private record Target(String prefix, boolean exact) {}

    private record Waiter<T>(T who, KeyCursor after) {}

    /** Adds a request for which {@link KeyJournal#hasNews} has been false since the last {@link #call}. */
    public void add(Command.WatchKeys watch, T who) {
        KeyCursor after = watch.after().orElseThrow();
        if (size == 0) {
            seen = after;
            prefixLengths.clear();
        }
        if (!watch.exact()) {
            prefixLengths.add(watch.prefix().length());
        }
        byTarget.computeIfAbsent(new Target(watch.prefix(), watch.exact()), target -> new ArrayList<>())
                .add(new Waiter<>(who, after));
        size++;
    }

    /** Removes and returns those who should read again. */
    public List<T> call(KeyJournal journal) {
        List<T> called = new ArrayList<>();
        if (size == 0) {
            return called;
        }
        if (!journal.renewalMark().equals(renewalMark) || journal.needsRenewal(seen)) {
            renewalMark = journal.renewalMark();
            called.addAll(removeIf(waiter -> journal.needsRenewal(waiter.after)));
        }
        for (String key : journal.changedAfter(seen)) {
            take(new Target(key, true), called);
            for (int length : prefixLengths.headSet(key.length(), true)) {
                take(new Target(key.substring(0, length), false), called);
            }
        }
        seen = journal.position();
        return called;
    }

    /** Removes and returns those who wait no longer. */
    public List<T> remove(Predicate<T> over) {
        return removeIf(waiter -> over.test(waiter.who));
    }

    public int size() {
        return size;
    }

    private void take(Target target, List<T> called) {
        List<Waiter<T>> waiting = byTarget.remove(target);
        if (waiting != null) {
            waiting.forEach(waiter -> called.add(waiter.who));
            size -= waiting.size();
        }
    }

    private List<T> removeIf(Predicate<Waiter<T>> over) {
        List<T> removed = new ArrayList<>();
        byTarget.values().forEach(waiting -> waiting.removeIf(waiter -> over.test(waiter) && removed.add(waiter.who)));
        byTarget.values().removeIf(List::isEmpty);
        size -= removed.size();
        return removed;
    }
}
