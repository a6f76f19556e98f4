/** The Ratis transport: connections, frames, log replication and heartbeats between Raft peers. */
package io.ringrift.agent.ratis.transport;
