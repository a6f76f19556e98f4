/** Raft's files on disk: the log, snapshots, the peer's identity, and their share of the free space. */
package io.ringrift.agent.ratis.storage;
