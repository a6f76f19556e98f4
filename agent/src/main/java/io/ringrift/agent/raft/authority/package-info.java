/** Turns Raft's leadership into the cluster's, and decides when a peer hands over or restarts. Pure. */
package io.ringrift.agent.raft.authority;
