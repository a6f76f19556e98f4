package io.ringrift.agent.state.model;

/**
 * The tunable numbers of the rules for sweeps. Every submission carries its agent's values into the log, and they apply
 * until the next one. So a release may change {@link #CURRENT} without a new entry kind.
 *
 * @param keptPercent of the state's limit is kept from all sweeps; half of it lends a sweep the room to go on
 * @param itemPercent of the free room may be taken by the unfinished items of one sweep
 * @param heldItemPercent the same if they have holds, and so may stay for days
 * @param resultPercent of the free room may be taken by the held results of one sweep
 * @param smallSweepBytes of items fit whatever the sweep's share is
 * @param smallResultBytes a result up to this size never waits at its worker
 * @param readerMillis how long a collector counts as present after its latest request
 * @param maxRanges of the numbers in one record
 */
public record SweepLimits(
        int keptPercent,
        int itemPercent,
        int heldItemPercent,
        int resultPercent,
        long smallSweepBytes,
        long smallResultBytes,
        long readerMillis,
        int maxRecords,
        int maxRanges) {
    public static final SweepLimits CURRENT = new SweepLimits(20, 75, 50, 33, 64 << 10, 1 << 10, 30_000, 1_000, 32);
}
