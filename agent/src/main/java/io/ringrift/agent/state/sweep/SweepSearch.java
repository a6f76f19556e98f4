package io.ringrift.agent.state.sweep;

import io.ringrift.agent.state.model.Answer;
import io.ringrift.agent.state.model.QueueCommands.Filter;
import io.ringrift.agent.state.model.QueueCommands.Scope;
import io.ringrift.agent.state.model.Refused;
import io.ringrift.agent.state.model.Sweep;
import io.ringrift.agent.state.model.SweepCommands;
import io.ringrift.agent.state.timeline.EndCursor;
import java.util.Comparator;
import java.util.List;
import java.util.Map;

/** Finds the records of sweeps. It changes nothing. */
public final class SweepSearch {
    private final SweepTable table;
    private final SweepRoom room;

    public SweepSearch(SweepTable table, SweepRoom room) {
        this.table = table;
        this.room = room;
    }

    /** The refusal is the same for a sweep of a type that the sender may not read. */
    public SweepCommands.Progress get(String name, Scope scope, long now) {
        return table.find(name)
                .filter(sweep -> scope.hasType(sweep.type()))
                .map(sweep -> room.progress(sweep, now))
                .orElseThrow(() -> new Refused(
                        Answer.Code.NOT_FOUND,
                        "There is no sweep " + name + ". `ringrift work sweeps` lists those that exist.",
                        Map.of("sweep", name)));
    }

    public Answer search(SweepCommands.Search by, long now) {
        List<Sweep> found = table.all().stream()
                .filter(sweep -> by.scope().hasType(sweep.type()) && mayHaveId(sweep, by.prefix()))
                .sorted(Comparator.comparingLong(Sweep::createdMillis).reversed())
                .toList();
        List<SweepCommands.Progress> shown = found.stream()
                .limit(by.limit())
                .map(sweep -> room.progress(sweep, now))
                .toList();
        return new SweepCommands.Found(shown, found.size() - shown.size());
    }

    /** The names of the sweeps of which this filter selects every item. */
    public List<String> coveredBy(Filter filter) {
        return table.all().stream()
                .filter(sweep -> filter.status().isEmpty()
                        && Sweep.idPrefix(sweep.name()).startsWith(filter.prefix())
                        && filter.sweep().orElse(sweep.name()).equals(sweep.name())
                        && filter.type().orElse(sweep.type()).equals(sweep.type())
                        && filter.scope().contains(sweep))
                .map(Sweep::name)
                .toList();
    }

    /** Whether an item beyond this cursor was forgotten since the cursor was issued. */
    public boolean wasMissed(String name, EndCursor cursor) {
        return table.find(name)
                .map(Sweep::gone)
                .filter(gone -> gone.counter() > cursor.issued() && gone.endNumber() > cursor.position())
                .isPresent();
    }

    private static boolean mayHaveId(Sweep sweep, String prefix) {
        String start = Sweep.idPrefix(sweep.name());
        return start.startsWith(prefix)
                || (prefix.startsWith(start) && prefix.substring(start.length()).matches("[0-9]+"));
    }
}
