package io.ringrift.agent.history;

import io.ringrift.agent.history.AttemptModel.Input;
import io.ringrift.agent.history.AttemptModel.Output;
import io.ringrift.agent.history.AttemptModel.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Checks that the readers of the feed of ended work get every end once, and all in one order. */
final class FeedCheck {
    /** For each item, the earliest time at which a client knew that it had ended. */
    private final Map<String, Long> endKnown = new HashMap<>();

    /** For each item, the earliest time at which a client tried to fail it for good. */
    private final Map<String, Long> failureSent = new HashMap<>();

    /** @param prefix the ids that the reader's filter selects begin with this */
    record Reader(String name, String prefix, List<Page> pages) {
        List<String> ids() {
            return pages.stream().flatMap(page -> page.ids().stream()).toList();
        }
    }

    /** @param last whether it reaches to the present, so that nothing that ended before the call may be left */
    record Page(List<String> ids, boolean last, boolean missed, long call, long end) {}

    FeedCheck(List<Operation<Input, Output>> operations) {
        for (Operation<Input, Output> operation : operations) {
            String id = operation.input().id();
            Step step = operation.input() instanceof Input.Report report ? report.step() : null;
            Output told = operation.output().orElse(null);
            boolean ends = step == Step.COMPLETE || step == Step.FAIL;
            if (told instanceof Output.Ended || (ends && told instanceof Output.Taken)) {
                endKnown.merge(id, operation.end(), Math::min);
            }
            if (step == Step.FAIL && !(told instanceof Output.Refused)) {
                failureSent.merge(id, operation.call(), Math::min);
            }
        }
    }

    List<String> violations(List<Reader> readers) {
        List<String> found = new ArrayList<>();
        for (int i = 0; i < readers.size(); i++) {
            Reader reader = readers.get(i);
            checkPages(reader, found);
            readers.subList(0, i).forEach(other -> checkOrder(other, reader, found));
        }
        return found;
    }

    private void checkPages(Reader reader, List<String> found) {
        Set<String> seen = new HashSet<>();
        boolean missed = false;
        for (Page page : reader.pages()) {
            missed |= page.missed();
            for (String id : page.ids()) {
                if (!seen.add(id)) {
                    found.add(reader.name() + " got the end of " + id + " twice");
                }
                if (!id.startsWith(reader.prefix())) {
                    found.add(reader.name() + " got " + id + ", which its filter excludes");
                }
            }
            // Whatever is forgotten before a reader has its first cursor does not count as missed.
            long excusedBefore =
                    missed ? Long.MAX_VALUE : reader.pages().getFirst().end();
            List<String> lacking = page.last() ? lacking(reader, seen, page.call(), excusedBefore) : List.of();
            if (!lacking.isEmpty()) {
                found.add(reader.name() + " did not get the ends of " + lacking + " by " + page);
                return;
            }
        }
    }

    /** Only failed items can be forgotten, so no other is ever excused. */
    private List<String> lacking(Reader reader, Set<String> seen, long call, long excusedBefore) {
        return endKnown.keySet().stream()
                .filter(id -> id.startsWith(reader.prefix()) && endKnown.get(id) < call && !seen.contains(id))
                .filter(id -> failureSent.getOrDefault(id, Long.MAX_VALUE) >= excusedBefore)
                .sorted()
                .toList();
    }

    private static void checkOrder(Reader one, Reader other, List<String> found) {
        List<String> first = shared(one, other);
        List<String> second = shared(other, one);
        if (!first.equals(second)) {
            found.add(one.name() + " got ends in the order " + first + ", and " + other.name() + " in " + second);
        }
    }

    private static List<String> shared(Reader reader, Reader with) {
        return reader.ids().stream()
                .distinct()
                .filter(Set.copyOf(with.ids())::contains)
                .toList();
    }
}
