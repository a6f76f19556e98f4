/** Decides when a leader counts as gone, who may run for election, and how long leases last. Pure. */
package io.ringrift.agent.raft.failover;
