package io.ringrift.agent.state;

import io.ringrift.agent.state.model.WorkItem;
import io.ringrift.agent.state.timeline.Attempt;
import io.ringrift.agent.state.work.WorkObserver;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Records what one entry did to work, so that whoever proposed the entry can count it. */
public final class WorkEvents implements WorkObserver {
    private final List<Consumer<WorkObserver>> events = new ArrayList<>();

    @Override
    public void claimed(WorkItem item, long waitedMillis) {
        events.add(observer -> observer.claimed(item, waitedMillis));
    }

    @Override
    public void attemptEnded(WorkItem after, Attempt.Outcome outcome, long ranMillis) {
        events.add(observer -> observer.attemptEnded(after, outcome, ranMillis));
    }

    @Override
    public void finished(WorkItem item) {
        events.add(observer -> observer.finished(item));
    }

    @Override
    public void forgottenEarly(String type) {
        events.add(observer -> observer.forgottenEarly(type));
    }

    /** What was recorded, in order. */
    public List<Consumer<WorkObserver>> events() {
        return List.copyOf(events);
    }
}
