package io.ringrift.agent.ratis.transport;

import io.ringrift.agent.raft.failover.AdaptiveElectionTimeout;
import io.ringrift.agent.raft.failover.ElectionBackoff;
import io.ringrift.agent.raft.failover.FormerLeases;
import io.ringrift.agent.raft.failover.PreVoteTieBreak;
import io.ringrift.agent.raft.failover.SuccessorPriority;
import io.ringrift.agent.ratis.health.HealthMonitor;
import java.net.InetSocketAddress;

/**
 * What the connections of a peer need to know.
 *
 * @param self its name
 * @param at where it listens
 * @param where where the others are, at the moment of each question
 * @param clock what is told to them and heard from them
 * @param lateness how late they are heard
 * @param backoff learns how elections go, and says how long they may take
 * @param tieBreak decides between candidates whose pre-votes cross
 * @param priority lets the successor of a handover win
 * @param leases learns of each contact with a leader, and of each vote
 * @param health learns how the voters' disks and links do
 */
public record WireSettings(
        String self,
        InetSocketAddress at,
        Whereabouts where,
        Sockets sockets,
        PeerClock clock,
        AdaptiveElectionTimeout lateness,
        ElectionBackoff backoff,
        PreVoteTieBreak tieBreak,
        SuccessorPriority priority,
        FormerLeases leases,
        HealthMonitor health) {}
