package io.ringrift.agent.config.keys;

import io.ringrift.agent.config.AgentConfig.BullyQuorum;
import io.ringrift.agent.config.AgentConfig.LogFormat;
import io.ringrift.agent.config.AgentConfig.LostState;
import io.ringrift.agent.config.AgentConfig.Peer;
import io.ringrift.agent.config.AgentConfig.RaftProfile;
import io.ringrift.agent.config.AgentConfig.SwimProfile;
import io.ringrift.agent.config.ConsensusMode;
import io.ringrift.agent.config.MembershipMode;
import io.ringrift.agent.config.Secret;
import io.ringrift.agent.config.StateStorage;
import io.ringrift.agent.config.tokens.LimitedTokens;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Every key there is, in the order of the documentation. */
public final class Keys {
    private static final SwimTimes SWIM = SwimTimes.of(SwimProfile.DEFAULT);

    public static final Key<Path> CONFIG_DIR = Key.fixed(
            "RINGRIFT_CONFIG_DIR",
            Values.DIRECTORY,
            "none",
            "A watched directory with one file for each key. Set it in the environment.");
    public static final Key<Long> CONFIG_GENERATION = Key.live(
            "RINGRIFT_CONFIG_GENERATION",
            Values.GENERATION,
            "none",
            "The number of this configuration. It may not decrease.");
    public static final Key<String> NODE_ID = Key.fixed(
            "RINGRIFT_NODE_ID",
            Values.NODE_ID,
            "the host name's first label",
            "The node's name, unique in the cluster.");
    public static final Key<String> POOL = Key.fixed(
            "RINGRIFT_POOL",
            Values.NODE_ID,
            "none",
            "The pool that this node belongs to. A pool member never votes, leads or counts towards a majority, and no list of peers names it.");
    public static final Key<String> CLUSTER_NAME = Key.fixed(
            "RINGRIFT_CLUSTER_NAME",
            Values.NAME_OF_CLUSTER,
            "ringrift",
            "Messages with another cluster's name are dropped.");
    public static final Key<List<Peer>> PEERS = Key.live(
            "RINGRIFT_PEERS",
            Lists.PEERS,
            "none",
            "The other nodes, or DNS names that resolve to them. The HTTP port defaults to this node's. This node may be listed too.");
    public static final Key<String> BIND_ADDR = Key.fixed(
            "RINGRIFT_BIND_ADDR",
            Values.HOST,
            "0.0.0.0",
            "The listen address. Both 0.0.0.0 and :: mean all IPv4 and IPv6 addresses.");
    public static final Key<String> ADVERTISE_HOST = Key.fixed(
            "RINGRIFT_ADVERTISE_HOST",
            Values.REACHABLE_HOST,
            "detected",
            "The address that this node advertises to the others.");
    public static final Key<Integer> P2P_PORT = Key.fixed(
            "RINGRIFT_P2P_PORT", Values.PORT, "8770", "TCP port of the REST API. The three ports must differ.");
    // Kubernetes sets RINGRIFT_OUTSIDE_PORT for the Service of a cluster that is named ringrift.
    public static final Key<Integer> OUTSIDE_PORT = Key.live(
            "RINGRIFT_OUTSIDE_BIND_PORT",
            Values.PORT,
            "none",
            "A TCP port with TLS that serves only limited tokens. Pool members do not open it.");
    public static final Key<Boolean> SWIM_ENABLED = Key.live(
            "RINGRIFT_SWIM_ENABLED",
            Values.BOOLEAN,
            "false; true in mode swim or hybrid",
            "Whether SWIM runs. In mode http it runs in shadow mode.");
    public static final Key<MembershipMode> MEMBERSHIP_MODE =
            Key.live("RINGRIFT_MEMBERSHIP_MODE", Values.oneOf(MembershipMode.class), "http", "The failure detector.");
    public static final Key<Integer> SWIM_PORT = Key.fixed(
                    "RINGRIFT_SWIM_PORT", Values.PORT, "7947", "UDP port of SWIM.")
            .alias("RINGRIFT_SWIM_BIND_PORT");
    public static final Key<SwimProfile> SWIM_PROFILE = Key.live(
            "RINGRIFT_SWIM_PROFILE",
            Values.oneOf(SwimProfile.class),
            "default",
            "Defaults for failure timeout, suspicion timeout and ping interval. " + profiles());
    public static final Key<Duration> SWIM_FAILURE_TIMEOUT = Key.live(
            "RINGRIFT_SWIM_FAILURE_TIMEOUT",
            Values.DURATION_TYPE,
            SWIM.failureTimeout(),
            "Upper bound from the first missed ping to FAILED.");
    public static final Key<Duration> SWIM_SUSPICION_TIMEOUT = Key.live(
            "RINGRIFT_SWIM_SUSPICION_TIMEOUT",
            Values.DURATION_TYPE,
            SWIM.suspicionTimeout(),
            "How long a member is SUSPECTED before it is FAILED; less than the failure timeout.");
    public static final Key<Duration> SWIM_PING_INTERVAL = Key.live(
            "RINGRIFT_SWIM_PING_INTERVAL", Values.DURATION_TYPE, SWIM.pingInterval(), "SWIM's protocol period.");
    public static final Key<Integer> SWIM_PING_REQUEST_GROUP_SIZE = Key.live(
            "RINGRIFT_SWIM_PING_REQUEST_GROUP_SIZE",
            Values.between(1, 10),
            "3",
            "How many members are asked to probe indirectly.");
    public static final Key<Integer> SWIM_MAX_TRANSMISSIONS = Key.live(
            "RINGRIFT_SWIM_MAX_TRANSMISSIONS", Values.between(1, 100), "10", "How many times an update is gossiped.");
    public static final Key<Boolean> RAFT_ENABLED = Key.live(
            "RINGRIFT_RAFT_ENABLED",
            Values.BOOLEAN,
            "false; true in mode raft or hybrid",
            "Whether Raft runs. In mode bully it runs in shadow mode.");
    public static final Key<ConsensusMode> CONSENSUS_MODE = Key.live(
            "RINGRIFT_CONSENSUS_MODE",
            Values.oneOf(ConsensusMode.class),
            "bully",
            "The protocol that elects the leader.");
    public static final Key<Integer> RAFT_PORT = Key.fixed(
                    "RINGRIFT_RAFT_PORT", Values.PORT, "4321", "TCP port of Raft.")
            .alias("RINGRIFT_RAFT_BIND_PORT");
    public static final Key<List<String>> RAFT_VOTERS = Key.live(
                    "RAFT_VOTERS",
                    Lists.NODE_IDS,
                    "none",
                    "Raft's voters, usually 3 or 5. Required if Raft is enabled.")
            .alias("RINGRIFT_RAFT_VOTERS");
    public static final Key<RaftProfile> RAFT_PROFILE = Key.live(
            "RINGRIFT_RAFT_PROFILE",
            Values.oneOf(RaftProfile.class),
            "default",
            "Election timeouts: default 75-150 ms (adaptive, up to 1 s), steady 150-300 ms, throttled 500-1000 ms;"
                    + " patient tolerates a leader that is silent for 2.2 s.");

    public static final Key<Long> RAFT_RECOVERY_GENERATION = Key.live(
            "RINGRIFT_RAFT_RECOVERY_GENERATION",
            Values.GENERATION,
            "0",
            "Raise it to recover from the loss of most voters' disks. Never lower it.");
    public static final Key<Long> FENCE_FLOOR = Key.live(
            "RINGRIFT_FENCE_FLOOR",
            Values.FENCE,
            "0",
            "Epochs and new lock tokens continue above this number. It has no effect while the epoch is higher.");
    public static final Key<String> RAFT_STATE_GROUP = Key.live(
            "RINGRIFT_RAFT_STATE_GROUP",
            Values.GROUP,
            "none",
            "The Raft group known to hold state, from `/raft/status`. It lets voters detect the loss of all disks.");
    public static final Key<LostState> RAFT_STATE_LOST = Key.live(
            "RINGRIFT_RAFT_STATE_LOST",
            Values.LOST_STATE,
            "none",
            "The group whose state was lost, and when. The operator sets it until the loss is acknowledged.");
    public static final Key<String> RAFT_STATE_REQUIRED = Key.live(
            "RINGRIFT_RAFT_STATE_REQUIRED",
            Values.GROUP,
            "none",
            "The Raft group whose state clients rely on. Any other group refuses requests until a backup is restored."
                    + " The operator sets it, and removes it when a loss is acknowledged.");
    public static final Key<Boolean> RAFT_RESTORE_FIRST = Key.live(
            "RINGRIFT_RAFT_RESTORE_FIRST",
            Values.BOOLEAN,
            "false",
            "If true, a new replicated state refuses requests until a backup is restored.");
    public static final Key<StateStorage> STATE_STORAGE = Key.live(
            "RINGRIFT_STATE_STORAGE",
            Values.oneOf(StateStorage.class),
            "any",
            "Where new keys, work and locks may be stored: in any data directory, in any and with their loss"
                    + " accepted, only on a volume, or nowhere. The operator sets it.");
    public static final Key<String> RAFT_DISKS_OF = Key.fixed(
            "RINGRIFT_RAFT_DISKS_OF",
            Values.NAME_OF_CLUSTER,
            "none",
            "The cluster whose Raft disks this one has taken over. Set it at all agents, and keep it.");
    public static final Key<Duration> HTTP_POLL_INTERVAL = Key.live(
            "RINGRIFT_HTTP_POLL_INTERVAL",
            Values.DURATION_TYPE,
            "15",
            "The polling interval; less than the SUSPECTED timeout.");
    public static final Key<Duration> HTTP_SUSPECT_AFTER = Key.live(
            "RINGRIFT_HTTP_SUSPECT_AFTER",
            Values.DURATION_TYPE,
            "45",
            "Silence after which a peer is SUSPECTED; less than the FAILED timeout.");
    public static final Key<Duration> HTTP_FAILED_AFTER =
            Key.live("RINGRIFT_HTTP_FAILED_AFTER", Values.DURATION_TYPE, "75", "Silence after which a peer is FAILED.");
    public static final Key<Long> BULLY_PRIORITY = Key.live(
            "RINGRIFT_BULLY_PRIORITY",
            Values.ANY_WHOLE_NUMBER,
            "0",
            "The higher priority wins an election, then the higher node id. At priority 0, RAFT_VOTERS come first.");
    public static final Key<BullyQuorum> BULLY_QUORUM = Key.live(
            "RINGRIFT_BULLY_QUORUM",
            Values.oneOf(BullyQuorum.class),
            "majority",
            "Whether a Bully leader needs a majority of the configured members.");
    public static final Key<Boolean> LEADER_FOLLOWS_PROGRAMS = Key.live(
            "RINGRIFT_LEADER_FOLLOWS_PROGRAMS",
            Values.BOOLEAN,
            "true",
            "Whether the leader hands over to a member that runs more of the programs that ask to lead.");
    public static final Key<Path> DATA_DIR = Key.fixed(
            "RINGRIFT_DATA_DIR",
            Values.WRITABLE_DIRECTORY,
            "ringrift-data/NODE_ID under the working directory",
            "The directory for Raft's log and the storage id.");
    public static final Key<Duration> WORK_KEEP_COMPLETED = Key.live(
            "RINGRIFT_WORK_KEEP_COMPLETED",
            RetentionParser.TYPE,
            "3d",
            "How long completed and cancelled work items stay, if there is space. The value of Raft's leader applies.");
    public static final Key<Duration> WORK_KEEP_FAILED = Key.live(
            "RINGRIFT_WORK_KEEP_FAILED",
            RetentionParser.TYPE,
            "7d",
            "How long failed work items stay, if there is space.");
    public static final Key<Boolean> WORK_OUTPUT_ENABLED = Key.live(
            "RINGRIFT_WORK_OUTPUT_ENABLED",
            Values.BOOLEAN,
            "true",
            "Whether the output of jobs is stored, and added to their errors. False deletes what is stored.");
    public static final Key<Long> WORK_OUTPUT_SIZE = Key.live(
            "RINGRIFT_WORK_OUTPUT_SIZE",
            Sizes.BYTES,
            "64Mi",
            "The maximum disk space for job output on this voter. 0 stores none.");
    public static final Key<Secret> AUTH_TOKEN = Key.live(
                    "RINGRIFT_CLUSTER_AUTH_TOKEN",
                    Values.AUTH_TOKEN,
                    "none",
                    "The bearer token. Without it, changes are accepted only from loopback.")
            .shown(Key.Shown.NEVER);
    public static final Key<Path> AUTH_TOKEN_FILE = Key.fixed(
                    "RINGRIFT_CLUSTER_AUTH_TOKEN_FILE",
                    Values.FILE,
                    "none",
                    "A watched file with the token. If both are set, they must agree.")
            .shown(Key.Shown.ABSOLUTE_PATH_ONLY);
    public static final Key<Path> TOKEN_RING_FILE = Key.fixed(
                    "RINGRIFT_TOKEN_RING_FILE",
                    Values.FILE,
                    "none",
                    "A watched file with up to 16 more tokens, one on each line. The agent accepts all, and sends the first.")
            .shown(Key.Shown.ABSOLUTE_PATH_ONLY);
    public static final Key<LimitedTokens> LIMITED_TOKENS = Key.live(
                    "RINGRIFT_LIMITED_TOKENS",
                    new ValueType<>("one line for each token", LimitedTokens::parse),
                    "none",
                    "The names, permissions and hashes of the limited tokens. An invalid line is ignored, with a warning.")
            .shown(Key.Shown.NEVER);
    public static final Key<Boolean> PROTECT_READS = Key.live(
            "RINGRIFT_PROTECT_READS",
            Values.BOOLEAN,
            "true",
            "Whether reading keys, work, assignments, locks and backups needs the token, except from loopback.");
    public static final Key<Path> GOSSIP_KEYS_FILE = Key.fixed(
            "RINGRIFT_GOSSIP_KEYS_FILE",
            Values.FILE,
            "none: gossip is not encrypted",
            "A watched file with one base64 key of 32 bytes on each line. The first encrypts.");
    public static final Key<Path> TLS_DIR = Key.fixed(
            "RINGRIFT_TLS_DIR",
            Values.DIRECTORY,
            "none: plain HTTP",
            "A watched directory with tls.crt, tls.key and ca.crt.");
    public static final Key<LogFormat> LOG_FORMAT =
            Key.live("RINGRIFT_LOG_FORMAT", Values.oneOf(LogFormat.class), "text", "The log format.");
    public static final Key<System.Logger.Level> LOG_LEVEL =
            Key.live("RINGRIFT_LOG_LEVEL", Values.LOG_LEVEL, "INFO", "The lowest level that is logged.");

    public static final List<Key<?>> ALL = List.of(
            CONFIG_DIR,
            CONFIG_GENERATION,
            NODE_ID,
            POOL,
            CLUSTER_NAME,
            PEERS,
            BIND_ADDR,
            ADVERTISE_HOST,
            P2P_PORT,
            OUTSIDE_PORT,
            SWIM_ENABLED,
            MEMBERSHIP_MODE,
            SWIM_PORT,
            SWIM_PROFILE,
            SWIM_FAILURE_TIMEOUT,
            SWIM_SUSPICION_TIMEOUT,
            SWIM_PING_INTERVAL,
            SWIM_PING_REQUEST_GROUP_SIZE,
            SWIM_MAX_TRANSMISSIONS,
            RAFT_ENABLED,
            CONSENSUS_MODE,
            RAFT_PORT,
            RAFT_VOTERS,
            RAFT_PROFILE,
            RAFT_RECOVERY_GENERATION,
            FENCE_FLOOR,
            RAFT_STATE_GROUP,
            RAFT_STATE_LOST,
            RAFT_STATE_REQUIRED,
            RAFT_RESTORE_FIRST,
            STATE_STORAGE,
            RAFT_DISKS_OF,
            HTTP_POLL_INTERVAL,
            HTTP_SUSPECT_AFTER,
            HTTP_FAILED_AFTER,
            BULLY_PRIORITY,
            BULLY_QUORUM,
            LEADER_FOLLOWS_PROGRAMS,
            DATA_DIR,
            WORK_KEEP_COMPLETED,
            WORK_KEEP_FAILED,
            WORK_OUTPUT_ENABLED,
            WORK_OUTPUT_SIZE,
            AUTH_TOKEN,
            AUTH_TOKEN_FILE,
            TOKEN_RING_FILE,
            LIMITED_TOKENS,
            PROTECT_READS,
            GOSSIP_KEYS_FILE,
            TLS_DIR,
            LOG_FORMAT,
            LOG_LEVEL);

    private Keys() {}

    /** Whether a name can only be meant for the agent, so that an unknown one deserves a word. */
    public static boolean isOurs(String name) {
        return name.startsWith("RINGRIFT_") || name.startsWith("RAFT_");
    }

    public static Stream<String> names() {
        return ALL.stream().flatMap(key -> key.names().stream());
    }

    private static String profiles() {
        return "fast: " + SwimTimes.of(SwimProfile.FAST).inWords() + "; low-bandwidth: "
                + SwimTimes.of(SwimProfile.LOW_BANDWIDTH).inWords() + ".";
    }
}
