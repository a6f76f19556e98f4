package io.ringrift.agent.state.model;

import java.util.Collection;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;

/**
 * A ring buffer with the names of the rows that changed last. It lets the leader find the long polls that an entry
 * affects without a scan. It is never stored, and has no effect on the result of an entry.
 */
public final class RecentChanges {
    private static final int CAPACITY = 1_024;

    private final String[] names = new String[CAPACITY];
    private long count;

    public void add(String name) {
        names[(int) (count++ % CAPACITY)] = name;
    }

    /** One reader's position. */
    public static final class Reader {
        private Optional<RecentChanges> source = Optional.empty();
        private long position;

        /**
         * Returns the names that were added since the last call. Returns {@code all} if some were overwritten, or if a
         * snapshot or a restore has replaced the table.
         */
        public Set<String> next(RecentChanges changes, Collection<String> all) {
            Set<String> found = new HashSet<>();
            if (source.equals(Optional.of(changes)) && changes.count - position <= CAPACITY) {
                for (long i = position; i < changes.count; i++) {
                    found.add(changes.names[(int) (i % CAPACITY)]);
                }
            } else {
                found.addAll(all);
            }
            source = Optional.of(changes);
            position = changes.count;
            return found;
        }
    }
}
