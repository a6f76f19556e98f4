package io.ringrift.agent.coordinator;

import io.ringrift.agent.election.bully.Remembered;
import io.ringrift.agent.raft.PeerDisk;
import java.util.Optional;

/**
 * What a run starts with.
 *
 * @param version this agent's release
 * @param instanceId 64 random bits, fresh at every start
 * @param incarnation epoch milliseconds at the start, and higher than any former run's that is remembered
 * @param remembered what a former run made durable of its promises
 * @param raftOnly whether a former run knew that the members run Raft alone
 * @param disk what the disk remembers of Raft, if it holds a group's log: others have to hear of that group from the first word on
 */
public record Boot(
        String version,
        long instanceId,
        long incarnation,
        Remembered remembered,
        boolean raftOnly,
        Optional<PeerDisk> disk) {}
