package io.ringrift.agent.state.room;

import io.ringrift.agent.state.model.ShellNames;
import io.ringrift.agent.state.model.WorkItem;

/** Says why a pending item waits for room, with commands that are safe to paste. */
public final class WaitReason {
    private WaitReason() {}

    /** Continues a sentence about the item or its result. */
    public static String of(WorkItem item) {
        if (item.holdMillis() == 0) {
            return "waits for room until the work that depends on earlier results of the type " + item.type()
                    + " has ended. Give that work a worker, or cancel it";
        }
        String name = item.isOfSweep() ? item.sweep() : item.type();
        String selection = (item.isOfSweep() ? "--sweep" : "--type") + ShellNames.argument(name);
        String file = name.replaceAll("[^A-Za-z0-9_.-]|^[.-]", "_") + ".jsonl";
        return "waits for room until earlier results have been collected. Collect them (ringrift work results --collect "
                + selection + " >> " + file
                + "), or give them up, so that they may be forgotten (ringrift work release "
                + selection + ")";
    }
}
