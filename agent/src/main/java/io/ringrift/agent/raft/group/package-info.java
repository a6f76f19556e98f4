/** Founds the Raft group, changes its voters, and recovers it after disks are lost. Pure. */
package io.ringrift.agent.raft.group;
