package io.ringrift.agent.ratis.leader;

import java.io.IOException;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLogIOException;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.AwaitForSignal;

/**
 * What Ratis' leader sees of whoever sends to a follower. It steps down where it finds, when it looks, that a majority has not answered for an election timeout. A follower that is late, and not gone, has
 * just answered as far as that look goes. Leases do not count by it.
 */
final class StepDownGuard implements LogAppender {
    private final LogAppender appender;
    private final BooleanSupplier late;

    /** @param late whether the follower that has not answered for a while is taken to be late */
    StepDownGuard(LogAppender appender, BooleanSupplier late) {
        this.appender = appender;
        this.late = late;
    }

    @Override
    public FollowerInfo getFollower() {
        FollowerInfo follower = appender.getFollower();
        if (late.getAsBoolean()) {
            follower.updateLastRpcResponseTime();
        }
        return follower;
    }

    @Override
    public RaftServer.Division getServer() {
        return appender.getServer();
    }

    @Override
    public LeaderState getLeaderState() {
        return appender.getLeaderState();
    }

    @Override
    public void start() {
        appender.start();
    }

    @Override
    public boolean isRunning() {
        return appender.isRunning();
    }

    @Override
    public CompletableFuture<?> stopAsync() {
        return appender.stopAsync();
    }

    @Override
    public void run() throws InterruptedException, IOException {
        appender.run();
    }

    @Override
    public long getCallId() {
        return appender.getCallId();
    }

    @Override
    public Comparator<Long> getCallIdComparator() {
        return appender.getCallIdComparator();
    }

    @Override
    public AppendEntriesRequestProto newAppendEntriesRequest(long callId, boolean heartbeat) throws RaftLogIOException {
        return appender.newAppendEntriesRequest(callId, heartbeat);
    }

    @Override
    public InstallSnapshotRequestProto newInstallSnapshotNotificationRequest(TermIndex firstAvailable) {
        return appender.newInstallSnapshotNotificationRequest(firstAvailable);
    }

    @Override
    public Iterable<InstallSnapshotRequestProto> newInstallSnapshotRequests(String requestId, SnapshotInfo snapshot) {
        return appender.newInstallSnapshotRequests(requestId, snapshot);
    }

    @Override
    public AwaitForSignal getEventAwaitForSignal() {
        return appender.getEventAwaitForSignal();
    }

    @Override
    public void notifyLogAppender() {
        appender.notifyLogAppender();
    }

    @Override
    public void triggerHeartbeat() {
        appender.triggerHeartbeat();
    }

    @Override
    public String toString() {
        return appender.toString();
    }
}
