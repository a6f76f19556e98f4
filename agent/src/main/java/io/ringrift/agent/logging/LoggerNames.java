package io.ringrift.agent.logging;

/**
 * The names of loggers whose classes have moved since a release. Users filter their logs by these names, so they do not
 * follow the packages. A new logger takes the name of its class.
 */
public final class LoggerNames {
    public static final String CONFIG_DIRECTORY = "io.ringrift.agent.runtime.ConfigDirectory";
    public static final String CONNECTION = "io.ringrift.agent.raft.wire.Connection";
    public static final String DISK_WATCH = "io.ringrift.agent.raft.DiskWatch";
    public static final String ENTRY_CLOCK = "io.ringrift.agent.raft.EntryClock";
    public static final String EVENT_LOG = "io.ringrift.agent.runtime.EventLog";
    public static final String GROUP_ACCESS = "io.ringrift.agent.disk.io.GroupAccess";
    public static final String HAND_OVER = "io.ringrift.agent.raft.HandOver";
    public static final String LINK_APPENDER = "io.ringrift.agent.raft.wire.LinkAppender";
    public static final String PEER_PORT = "io.ringrift.agent.raft.wire.PeerPort";
    public static final String PEER_TROUBLES = "io.ringrift.agent.runtime.PeerTroubles";
    public static final String PULSE = "io.ringrift.agent.raft.wire.Pulse";
    public static final String RAFT_DIRECTORY = "io.ringrift.agent.raft.RaftDirectory";
    public static final String RAFT_HOST = "io.ringrift.agent.raft.RaftHost";
    public static final String RAFT_TLS = "io.ringrift.agent.raft.RaftTls";
    public static final String RATIS_PEER = "io.ringrift.agent.raft.RatisPeer";
    public static final String REST_SERVER = "io.ringrift.agent.rest.RestServer";
    public static final String SNAPSHOT_KEEPER = "io.ringrift.agent.raft.SnapshotKeeper";
    public static final String SNAPSHOT_SENDER = "io.ringrift.agent.raft.wire.SnapshotSender";
    public static final String STATE_LIMIT_UPDATER = "io.ringrift.agent.gateway.LimitKeeper";
    public static final String SWIM_LOOP = "io.ringrift.agent.runtime.SwimLoop";
    public static final String WRITE_PROBE = "io.ringrift.agent.disk.io.WriteProbe";

    private LoggerNames() {}
}
