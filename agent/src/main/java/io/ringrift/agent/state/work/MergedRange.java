package io.ringrift.agent.state.work;

import io.ringrift.agent.state.model.WorkSummary;
import java.util.Iterator;

/** Merges the items in the heap with those in the archive by their ids, for as long as the ids have a prefix. */
final class MergedRange implements Iterator<WorkSummary> {
    private final String prefix;
    private final Iterator<? extends WorkSummary> left;
    private final Iterator<? extends WorkSummary> right;
    private WorkSummary nextLeft;
    private WorkSummary nextRight;

    MergedRange(String prefix, Iterator<? extends WorkSummary> left, Iterator<? extends WorkSummary> right) {
        this.prefix = prefix;
        this.left = left;
        this.right = right;
        this.nextLeft = take(left);
        this.nextRight = take(right);
    }

    @Override
    public boolean hasNext() {
        return nextLeft != null || nextRight != null;
    }

    @Override
    public WorkSummary next() {
        WorkSummary next;
        if (nextRight == null || (nextLeft != null && nextLeft.id().compareTo(nextRight.id()) < 0)) {
            next = nextLeft;
            nextLeft = take(left);
        } else {
            next = nextRight;
            nextRight = take(right);
        }
        return next;
    }

    /** Returns null at the end. */
    private WorkSummary take(Iterator<? extends WorkSummary> from) {
        WorkSummary next = from.hasNext() ? from.next() : null;
        return next != null && (prefix.isEmpty() || next.id().startsWith(prefix)) ? next : null;
    }
}
