package io.ringrift.operator.observation;

/**
 * Numbers of work items of a pool's types.
 *
 * @param claimable those that a worker would get now, after the pauses and limits of their types
 * @param held those that any worker holds, in the pool or not
 * @param finished those that have ended and are not forgotten yet
 */
public record Demand(long claimable, long held, long finished) {
    public static final Demand NONE = new Demand(0, 0, 0);

    public Demand plus(Demand other) {
        return new Demand(claimable + other.claimable, held + other.held, finished + other.finished);
    }
}
