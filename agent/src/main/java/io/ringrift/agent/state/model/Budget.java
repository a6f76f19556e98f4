package io.ringrift.agent.state.model;

import java.util.Map;

/**
 * Bounds what the whole state holds, in bytes: an estimate of its heap, the same on every node. What is finished has the room that all else leaves, and
 * an eighth besides: it is forgotten, oldest first, and keeps nothing out.
 */
public final class Budget {
    /** What all keys, work, jobs and locks may take together, where the voters agreed on nothing else. */
    public static final long MAX_BYTES = 24L << 20;

    private long limit = MAX_BYTES;
    private long used;
    private long finished;
    /** The part of what is finished that waits to be acknowledged, and cannot be forgotten. */
    private long uncollected;

    private boolean makesRoom;
    private boolean keepsResults;

    /** Before {@link EntryKinds#ROOM} whatever is finished counts like all else, and so does what ends something. */
    public void follow(Rules rules, int kind) {
        makesRoom = rules.makesRoom(kind);
        keepsResults = rules.keepsResults();
    }

    public boolean makesRoom() {
        return makesRoom;
    }

    /** Asks before anything is changed. @throws Refused LIMIT_EXCEEDED */
    public void require(long more) {
        require(more, more);
    }

    /** @param unfinished how much of it is not finished. @throws Refused LIMIT_EXCEEDED */
    public void require(long more, long unfinished) {
        if (makesRoom ? !fits(unfinished) : more > 0 && used + more > MAX_BYTES) {
            throw makesRoom ? full(unfinished) : full();
        }
    }

    /** Whether there is room for so much that is not finished. */
    public boolean fits(long unfinished) {
        return unfinished <= 0 || used - finished + Math.max(0, uncollected - limit / 8) + unfinished <= limit;
    }

    /** Whether something finished has to be forgotten. */
    public boolean isCrowded() {
        return finished > finishedRoom();
    }

    /** What all that is finished may take now. */
    public long finishedRoom() {
        long room = Math.max(limit - (used - finished), limit / 8);
        // However much is held, the latest other results stay long enough for whoever waits for them.
        return keepsResults ? Math.max(room, uncollected + limit / 16) : room;
    }

    public void addUncollected(long size) {
        uncollected += size;
    }

    public long uncollected() {
        return uncollected;
    }

    /** Whether results that are kept for dependants have exceeded the limit by an eighth, as older rules allow. */
    public boolean isOverrun() {
        return !keepsResults && unfinished() > limit + limit / 8;
    }

    /** Counts that something of one size was replaced by something of another; neither is finished. */
    public void adjust(long before, long after) {
        used += after - before;
    }

    public void add(long size, boolean isFinished) {
        used += size;
        finished += isFinished ? size : 0;
    }

    public void remove(long size, boolean wasFinished) {
        add(-size, wasFinished);
    }

    /** What the voters agreed on. */
    public void limit(long bytes) {
        limit = bytes;
    }

    public long limit() {
        return limit;
    }

    /** What nothing makes room for by itself. */
    public long unfinished() {
        return used - finished;
    }

    public long used() {
        return used;
    }

    private Refused full() {
        return refused(
                MAX_BYTES,
                "The replicated state would hold more than " + MAX_BYTES + " bytes; it holds " + used
                        + ". Delete keys, or let work be completed, first.");
    }

    private Refused full(long more) {
        return refused(
                limit,
                "This takes " + more + " bytes of the replicated state, which may hold " + limit
                        + " beside what is finished and holds " + (used - finished)
                        + ". Delete keys (DELETE /kv/KEY) or pending work (DELETE /work/ID), or let work and jobs be ended, first.");
    }

    private Refused refused(long most, String message) {
        return new Refused(
                Answer.Code.LIMIT_EXCEEDED,
                message,
                Map.of("limit_bytes", Long.toString(most), "used_bytes", Long.toString(used)));
    }
}
