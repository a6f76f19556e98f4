package io.ringrift.agent.config;

import io.ringrift.agent.config.tokens.LimitedTokens;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;

/**
 * One valid configuration, complete with defaults and profiles. Immutable; a change is another instance.
 *
 * @param generation the operator's number for this configuration; empty where nobody numbers it
 * @param pool the pool that this node belongs to; empty for a member that may vote and lead
 */
public record AgentConfig(
        OptionalLong generation,
        String nodeId,
        Optional<String> pool,
        String clusterName,
        List<Peer> peers,
        Network network,
        MembershipMode membershipMode,
        Swim swim,
        HttpPolling http,
        ConsensusMode consensusMode,
        Bully bully,
        Raft raft,
        Path dataDir,
        Keep keep,
        Output output,
        Security security,
        Logging logging,
        boolean leaderFollowsPrograms) {

    /** One entry of {@code RINGRIFT_PEERS}. */
    public sealed interface Peer {
        /** Host name or literal address. */
        String host();

        /** The peer's HTTP port; empty: the same as this node's. */
        OptionalInt port();

        /** {@code node=host[:port]}: a member known by its id. */
        record Named(String nodeId, String host, OptionalInt port) implements Peer {}

        /** A DNS name (or address) behind which any number of members may stand; their ids are learned from them. */
        record Discovered(String host, OptionalInt port) implements Peer {}
    }

    /**
     * Where this node listens and under which host name or address others reach it.
     *
     * @param advertiseHost empty: detected
     */
    public record Network(
            String bindAddress, Optional<String> advertiseHost, int httpPort, int swimPort, int raftPort) {
        private static final String ALL = "0.0.0.0";

        /** Whether every address of this machine is listened on, whichever family's word for that was used. */
        public boolean bindsAll() {
            return isForAll(bindAddress);
        }

        /**
         * What to bind. Java takes IPv4's word for all addresses for those of both families, and the other one only where the kernel has
         * IPv6.
         */
        public String listenHost() {
            return bindsAll() ? ALL : bindAddress;
        }

        public static boolean isForAll(String host) {
            return host.equals(ALL) || host.equals("::");
        }
    }

    /** SWIM's switch and times; {@code failureTimeout} bounds first missed ping to FAILED. */
    public record Swim(
            boolean enabled,
            SwimProfile profile,
            Duration failureTimeout,
            Duration suspicionTimeout,
            Duration pingInterval,
            int pingRequestGroupSize,
            int maxTransmissions) {}

    /** HTTP polling: {@code interval < suspectAfter < failedAfter}. */
    public record HttpPolling(Duration interval, Duration suspectAfter, Duration failedAfter) {}

    /** Bully: the higher priority wins, then the higher node id. */
    public record Bully(long priority, BullyQuorum quorum) {}

    /**
     * Raft's switch, the node ids that vote and the latency profile.
     *
     * @param recoveryGeneration 0, and raised by hand after a majority of the voters' disks was lost
     * @param restoreFirst a state that was never written refuses requests until a backup is restored
     * @param disksOf the cluster name that Raft's disks and groups carry, if it is not this cluster's
     */
    public record Raft(
            boolean enabled,
            List<String> voters,
            RaftProfile profile,
            long recoveryGeneration,
            KnownState known,
            boolean restoreFirst,
            Optional<String> disksOf,
            StateStorage storage) {
        /** Whether a stored state relies on that node's copy, even if Raft only runs in the shadow. */
        public boolean keepsStateAt(String nodeId) {
            return enabled && known.group().isPresent() && voters.contains(nodeId);
        }
    }

    /**
     * What is known of the replicated state apart from the voters' disks, which may all be lost at once.
     *
     * @param group the Raft group that holds it; empty: none is known to
     * @param lost the last loss of such a group that still matters
     * @param required the group whose state clients rely on, so that an empty one must not answer in its place
     * @param fenceFloor what epochs and lock tokens must exceed; 0 for none
     */
    public record KnownState(
            Optional<String> group, Optional<LostState> lost, Optional<String> required, long fenceFloor) {
        /** Nothing is known. */
        public static final KnownState NONE = new KnownState(Optional.empty(), Optional.empty());

        public KnownState(Optional<String> group, Optional<LostState> lost) {
            this(group, lost, Optional.empty(), 0);
        }
    }

    /**
     * Replicated state that went with all disks of its group.
     *
     * @param since when that was noted, RFC 3339; empty: it was not yet
     */
    public record LostState(String group, Optional<String> since) {}

    /**
     * @param authToken the cluster's credential; empty: changes are taken from loopback only
     * @param gossipKeysFile empty: gossip is not sealed
     * @param tlsDir empty: plain HTTP
     * @param tokenRing empty: only {@code authToken} holds
     * @param protectReads whether reading the replicated state needs the credential, except from loopback
     */
    public record Security(
            Optional<Secret> authToken,
            Optional<Path> gossipKeysFile,
            Optional<Path> tlsDir,
            Optional<TokenRing> tokenRing,
            boolean protectReads,
            LimitedTokens limitedTokens,
            Optional<Integer> outsidePort) {
        public Security(
                Optional<Secret> authToken,
                Optional<Path> gossipKeysFile,
                Optional<Path> tlsDir,
                Optional<TokenRing> tokenRing,
                boolean protectReads) {
            this(authToken, gossipKeysFile, tlsDir, tokenRing, protectReads, LimitedTokens.NONE, Optional.empty());
        }
    }

    /** How long finished work items stay. */
    public record Keep(Duration completed, Duration failed) {
        public static final Keep DEFAULT = new Keep(Duration.ofDays(3), Duration.ofDays(7));
    }

    /**
     * What becomes of the output of jobs.
     *
     * @param enabled if false, workers are told to keep it out of errors too
     * @param sizeBytes the most that it may take on this voter's disk
     */
    public record Output(boolean enabled, long sizeBytes) {
        public static final Output DEFAULT = new Output(true, 64L << 20);

        public boolean isStored() {
            return enabled && sizeBytes > 0;
        }
    }

    /** How and from which level on the agent logs. */
    public record Logging(LogFormat format, System.Logger.Level level) {}

    /** Tuning sets of SWIM; a key set by hand wins over its profile. */
    public enum SwimProfile implements Token {
        DEFAULT,
        FAST,
        LOW_BANDWIDTH
    }

    /** Tuning sets of Raft's election timers. */
    public enum RaftProfile implements Token {
        DEFAULT,
        STEADY,
        THROTTLED,
        PATIENT
    }

    /** How many of the configured members must agree before a Bully leader leads. */
    public enum BullyQuorum implements Token {
        MAJORITY,
        NONE
    }

    /** The shape of log lines. */
    public enum LogFormat implements Token {
        TEXT,
        JSON
    }
}
