/** Decides when a leader may answer reads without the log. */
package io.ringrift.agent.raft.reads;
