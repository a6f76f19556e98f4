package io.ringrift.client;

/** Code that runs only on the leader. Its thread is interrupted when the leadership ends. */
@FunctionalInterface
public interface LeadTask {
    /** @param cluster a client whose requests are refused once another node leads */
    void run(RingRift cluster) throws Exception;
}
