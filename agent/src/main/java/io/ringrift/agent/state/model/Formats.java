package io.ringrift.agent.state.model;

import java.util.Collection;
import java.util.function.ToIntFunction;

/**
 * The versions in which snapshots, backups and answers are encoded. Each is written in the lowest version that can hold
 * it, so that older agents can read whatever uses nothing new.
 */
public final class Formats {
    /** Every agent reads this version. */
    public static final int PLAIN = 1;

    /** Adds what came with {@link EntryKinds#LEASES}. */
    public static final int LEASES = 2;

    /** Adds what came with {@link EntryKinds#CORDONS}. */
    public static final int CORDONS = 3;

    /** Adds what came with {@link EntryKinds#SWEEPS}. */
    public static final int SWEEPS = 4;

    /** Rows are tagged fields, but each release with new fields needs another version: 0.4.0 would drop them. */
    public static final int TAGGED = 5;

    /** Says that the rules of {@link EntryKinds#SAFE_RESULTS} apply, and adds its fields. */
    public static final int SAFE_RESULTS = 6;

    /** Adds the finished work of {@link EntryKinds#ARCHIVE}: behind a snapshot's tables, and around a backup. */
    public static final int ARCHIVE = 7;

    public static final int NEWEST = ARCHIVE;

    /** The newest version of the part of a backup that is held in the heap. */
    public static final int NEWEST_IN_HEAP = SAFE_RESULTS;

    private Formats() {}

    /** The highest version that an agent reads, given the highest kind of entry that it reads. */
    public static int readBy(int entryKind) {
        if (entryKind >= EntryKinds.ARCHIVE) {
            return ARCHIVE;
        }
        if (entryKind >= EntryKinds.SAFE_RESULTS) {
            return SAFE_RESULTS;
        }
        if (entryKind >= EntryKinds.TAGGED) {
            return TAGGED;
        }
        if (entryKind >= EntryKinds.SWEEPS) {
            return SWEEPS;
        }
        if (entryKind >= EntryKinds.CORDONS) {
            return CORDONS;
        }
        return entryKind >= EntryKinds.LEASES ? LEASES : PLAIN;
    }

    /** The lowest kind of entry whose readers also read this version. */
    public static int firstKindReading(int version) {
        int kind = EntryKinds.FIRST;
        while (kind < EntryKinds.NEWEST && readBy(kind) < version) {
            kind++;
        }
        return kind;
    }

    /** The lowest version that can hold all of these values. */
    public static <T> int of(Collection<T> values, ToIntFunction<T> version) {
        return values.stream().mapToInt(version).max().orElse(PLAIN);
    }
}
