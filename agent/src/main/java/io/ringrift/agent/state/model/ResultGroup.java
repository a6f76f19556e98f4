package io.ringrift.agent.state.model;

import java.util.Comparator;
import java.util.Optional;

/**
 * The items whose results may not be forgotten early for one reason, and which therefore wait for room together.
 *
 * @param prefix what the numbered ids of held items begin with, as those of a sweep do; otherwise empty
 * @param inputs whether other work depends on them; if not, they have a hold
 */
public record ResultGroup(String type, String prefix, boolean inputs) {
    public static final Comparator<ResultGroup> ORDER = Comparator.comparing(ResultGroup::type)
            .thenComparing(ResultGroup::prefix)
            .thenComparing(ResultGroup::inputs);

    /** Empty for an item whose result may be forgotten early. */
    public static Optional<ResultGroup> of(WorkSummary item, boolean isInput) {
        if (item.holdMillis() > 0) {
            return Optional.of(new ResultGroup(item.type(), prefix(item.id()), false));
        }
        return isInput ? Optional.of(new ResultGroup(item.type(), "", true)) : Optional.empty();
    }

    /** A reader takes numbered results in the order of their numbers, and others in that of their submission. */
    public int compare(WorkSummary one, WorkSummary other) {
        if (inputs) {
            return Long.compare(one.endNumber(), other.endNumber());
        }
        if (prefix.isEmpty()) {
            return Long.compare(one.sequence(), other.sequence());
        }
        int byLength = Integer.compare(one.id().length(), other.id().length());
        return byLength != 0 ? byLength : one.id().compareTo(other.id());
    }

    private static String prefix(String id) {
        int end = id.length();
        while (end > 0 && id.charAt(end - 1) >= '0' && id.charAt(end - 1) <= '9') {
            end--;
        }
        // A random id often ends in digits too, but without a separator before them.
        boolean isNumbered = end > 0 && end < id.length() && "-_.:/".indexOf(id.charAt(end - 1)) >= 0;
        return isNumbered ? id.substring(0, end) : "";
    }
}
