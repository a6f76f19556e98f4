package io.ringrift.agent.raft;

import java.time.Instant;
import java.util.Comparator;

/**
 * Where the log on a disk ends: of two disks of one cluster, the one with the greater end holds all that the other one has of what was acknowledged.
 *
 * @param incarnation of the group whose log it is; 0 for none
 * @param term of the last entry
 * @param index of the last entry; -1 where there is none
 * @param millis the replicated state's time then, in milliseconds since 1970; 0 where it had none yet
 */
public record LogEnd(long incarnation, long term, long index, long millis) implements Comparable<LogEnd> {
    /** Of a disk without an entry. */
    public static final LogEnd NONE = new LogEnd(0, 0, -1, 0);

    private static final Comparator<LogEnd> ORDER = Comparator.comparing(LogEnd::holdsEntries)
            .thenComparingLong(LogEnd::incarnation)
            .thenComparingLong(LogEnd::term)
            .thenComparingLong(LogEnd::index);

    public boolean holdsEntries() {
        return index >= 0;
    }

    @Override
    public int compareTo(LogEnd other) {
        return ORDER.compare(this, other);
    }

    /** For the end of a sentence, as in "its log ends with ...". */
    @Override
    public String toString() {
        return holdsEntries()
                ? "entry " + index + " of term " + term + (millis > 0 ? ", of " + Instant.ofEpochMilli(millis) : "")
                : "no entry";
    }
}
