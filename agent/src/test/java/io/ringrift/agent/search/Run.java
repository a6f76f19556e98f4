package io.ringrift.agent.search;

import io.ringrift.agent.EmbeddedAgent;
import io.ringrift.agent.coordinator.AgentView;
import io.ringrift.agent.raft.PeerDisk;
import io.ringrift.agent.raft.RaftReport;
import io.ringrift.agent.ratis.LocalLog;
import io.ringrift.agent.ratis.PeerHooks;
import io.ringrift.agent.state.ReplicatedState;
import io.ringrift.agent.state.codec.Encoder;
import io.ringrift.agent.state.finished.FinishedItem;
import io.ringrift.agent.state.finished.FinishedRows;
import io.ringrift.agent.state.finished.UnreadableRowException;
import io.ringrift.agent.state.finished.Usage;
import io.ringrift.agent.state.model.tagged.RowSchemas;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeoutException;
import java.util.zip.Adler32;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;

/** One run of one agent. Each has its own directory, so the threads of a killed run cannot write to the next one's disk. */
final class Run implements PeerHooks {
    private static final int ENTRIES_PER_COMPARISON = 8;

    private final int node;
    private final Path directory;
    private final Cluster cluster;
    private volatile EmbeddedAgent agent;
    private volatile Optional<RaftServer.Division> peer = Optional.empty();
    private volatile long generation;
    private volatile boolean stopping;
    private volatile boolean dead;
    private volatile boolean installingSnapshot;

    Run(int node, Path directory, Cluster cluster) {
        this.node = node;
        this.directory = directory;
        this.cluster = cluster;
    }

    void start(Map<String, String> environment) throws InterruptedException, ExecutionException {
        generation = Long.parseLong(environment.get(OperatorModel.GENERATION));
        FutureTask<EmbeddedAgent> main = new FutureTask<>(() ->
                new EmbeddedAgent(environment, AgentLogs.captureFor(this), new NetworkFilter(this, cluster), this));
        Thread.ofPlatform().daemon().start(main);
        agent = main.get();
    }

    /** Does what SIGTERM does. */
    DiskImage stop(boolean onEmptyDir) throws IOException {
        synchronized (this) {
            stopping = true;
        }
        agent.stop(onEmptyDir);
        return silence();
    }

    /** Does what SIGKILL does: nothing of the orderly end reaches another agent, or the returned disk. */
    DiskImage kill() throws IOException, TimeoutException {
        DiskImage disk = silence();
        agent.abort();
        return disk;
    }

    private synchronized DiskImage silence() throws IOException {
        dead = true;
        if (peer.isPresent()) {
            peer.get().getRaftServer().getServerRpc().close();
        }
        return DiskImage.of(directory);
    }

    synchronized void push(long next, Map<String, String> document) {
        if (!stopping && !dead && next > generation) {
            generation = next;
            agent.push(next, document);
        }
    }

    int node() {
        return node;
    }

    Path directory() {
        return directory;
    }

    boolean isStopping() {
        return stopping;
    }

    /** Whether its peer may still be handling the last part of a snapshot. */
    boolean isInstallingSnapshot() {
        return installingSnapshot;
    }

    void setInstallingSnapshot(boolean installing) {
        installingSnapshot = installing;
    }

    boolean isDead() {
        return dead;
    }

    boolean isAlive() {
        return agent != null && !dead;
    }

    AgentView view() {
        return agent.view();
    }

    RaftReport report() {
        return agent == null ? RaftReport.off() : agent.report();
    }

    LocalLog raftLog() {
        return agent.raft().localLog();
    }

    Optional<RaftServer.Division> peer() {
        return peer.filter(division -> division.getInfo().isAlive());
    }

    /** Names the group of this peer, because terms and indexes begin anew in each. */
    Optional<String> groupOf(RaftServer.Division division) {
        return report().disk()
                .flatMap(PeerDisk::group)
                .map(id -> id + "/" + division.getMemberId().getGroupId());
    }

    void crashed(String error) {
        cluster.journal().fail(Violation.EXCEPTION, Cluster.name(node) + " " + error);
    }

    void log(String line) {
        if (line.contains("lacks the row of a finished item")) {
            crashed(line);
        }
        cluster.journal().note(Cluster.name(node) + " " + line);
    }

    /** A segment holds about eight entries, and even a small snapshot has several parts. */
    @Override
    public RaftProperties settings(RaftProperties shipped) {
        requireAlive();
        RaftServerConfigKeys.Log.setSegmentSizeMax(shipped, SizeInBytes.valueOf(800));
        RaftServerConfigKeys.Log.setPreallocatedSize(shipped, SizeInBytes.ONE_KB);
        RaftServerConfigKeys.Log.setWriteBufferSize(shipped, SizeInBytes.valueOf("128KB"));
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(shipped, SizeInBytes.valueOf("64KB"));
        RaftServerConfigKeys.Log.Appender.setSnapshotChunkSizeMax(shipped, SizeInBytes.valueOf(200));
        return shipped;
    }

    /** About six results fill it. */
    @Override
    public Usage finishedLimit(Usage agreed) {
        return new Usage(12_000, agreed.indexBytes());
    }

    @Override
    public void started(RaftServer.Division division) {
        peer = Optional.of(division);
        requireAlive();
        // The log has read this as its limit for one entry. From now on it only limits a message, to about four.
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(
                division.getRaftServer().getProperties(), SizeInBytes.valueOf(400));
    }

    private void requireAlive() {
        if (dead) {
            throw new IllegalStateException("this agent was killed");
        }
    }

    @Override
    public void beforeSync() {
        int millis = cluster.syncMillis(node);
        if (millis > 0 && !dead) {
            Time.sleep(millis);
        }
    }

    @Override
    public void applied(LogEntryProto entry, ReplicatedState state) {
        Optional<String> group = peer().flatMap(this::groupOf);
        if (dead || group.isEmpty()) {
            return;
        }
        Adler32 checksum = new Adler32();
        if (entry.getIndex() % ENTRIES_PER_COMPARISON == 0) {
            try {
                state.snapshot((out, item) -> compare(out, item, group.get())).writeTo(checksum::update);
            } catch (IOException impossible) {
                throw new UncheckedIOException(impossible);
            }
        }
        cluster.journal()
                .agree(
                        "term/state at index " + entry.getIndex() + " of " + group.get(),
                        entry.getTerm() + "/" + checksum.getValue());
    }

    /** The state is compared by its index, because a voter may lack rows. Those that it has are compared one by one. */
    private void compare(Encoder out, FinishedItem item, String group) throws IOException {
        RowSchemas.ITEM
                .codec()
                .write(
                        out.number(item.size()).number(item.configChecksum()).number(item.holdMillis()),
                        item.withoutRow());
        try {
            byte[] row = Encoder.bytes(whole -> FinishedRows.writeWhole(whole, item));
            String version = item.endNumber() + "/" + item.size() + "/" + item.holdMillis() + "/" + item.sweep();
            cluster.journal().agree("row of " + item.id() + " " + version + " of " + group, Arrays.hashCode(row));
        } catch (UnreadableRowException damaged) {
            cluster.journal().coverage().count("rows that a voter lacked");
        }
    }

    String describe() {
        AgentView view = view();
        return String.join(
                "\n    ",
                Cluster.name(node) + " in mode " + view.config().consensusMode() + (view.mayAct() ? ", acting" : ""),
                view.leadership() + " " + view.leaderless().orElse(""),
                view.raft().toString(),
                report().toString(),
                peer().map(division -> division.getInfo().getLifeCycleState() + " " + division.getRaftConf())
                        .orElse("no peer"));
    }
}
