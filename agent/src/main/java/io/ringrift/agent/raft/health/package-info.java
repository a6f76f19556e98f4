/** Compares the voters' disks and links, and decides when another voter should lead. */
package io.ringrift.agent.raft.health;
