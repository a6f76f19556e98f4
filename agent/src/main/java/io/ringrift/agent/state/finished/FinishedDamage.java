package io.ringrift.agent.state.finished;

import java.util.List;

/**
 * The finished items whose rows one voter cannot read.
 *
 * @param files the names of their files, each with the cause, sorted
 */
public record FinishedDamage(List<FinishedItem> items, List<String> files) {
    public static final FinishedDamage NONE = new FinishedDamage(List.of(), List.of());

    public static final String WAY_OUT =
            "Run `kubectl ringrift repair` with the cluster's name, or send POST /raft/repair to"
                    + " that voter: it copies the items from the other voters, and deletes those that no voter can read.";

    private static final int MAX_NAMED = 3;

    public boolean isNone() {
        return items.isEmpty();
    }

    /** Whole sentences, which stay the same while items are deleted or forgotten. */
    public String describe(String voter) {
        return "Files of finished work are damaged at " + voter + ": "
                + String.join(", ", files.subList(0, Math.min(MAX_NAMED, files.size())))
                + (files.size() > MAX_NAMED ? " and others" : "")
                + ". Keys, locks and all other work are whole. " + WAY_OUT;
    }
}
