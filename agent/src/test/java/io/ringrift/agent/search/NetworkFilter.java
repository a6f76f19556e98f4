package io.ringrift.agent.search;

import io.ringrift.agent.network.MessageFilter;
import io.ringrift.agent.peers.PeerTransport;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpClosedException;
import io.vertx.core.internal.ContextInternal;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.util.EnumSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.InstallSnapshotRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;

/** Names the messages of one run, and subjects them to the {@link Network}. */
final class NetworkFilter implements MessageFilter {
    private static final int RAFT_BREAKS_AFTER = 1_000;
    private static final int HTTP_BREAKS_AFTER = 6_000;

    /** These cannot be held for long, because they block the thread that would notice their timeout. */
    private static final Set<MessageKind> ANSWERS =
            EnumSet.of(MessageKind.BALLOT, MessageKind.STORED, MessageKind.INSTALLED, MessageKind.OTHER);

    private final Run run;
    private final Cluster cluster;
    private final Network network;
    private final Set<String> sent = ConcurrentHashMap.newKeySet();
    private final Set<Long> termsWithCommands = ConcurrentHashMap.newKeySet();

    NetworkFilter(Run run, Cluster cluster) {
        this.run = run;
        this.cluster = cluster;
        this.network = cluster.network();
    }

    /** A datagram that would be delayed is lost. */
    @Override
    public boolean admitsDatagram(int fromPort) {
        Link link = new Link(Link.Layer.SWIM, cluster.ports().nodeAt(fromPort), run.node());
        return !run.isDead()
                && cluster.members().contains(link.from())
                && network.enter(link, MessageKind.GOSSIP, "").isOpen().getAsBoolean();
    }

    @Override
    public void beforeRaftRequest(String fromPeer, String kind, byte[] body) throws IOException {
        // A connection's next request is read only when the one before has returned. Votes use other connections.
        if (!kind.equals("VOTE") && !kind.equals("HELLO")) {
            run.setInstallingSnapshot(false);
        }
        if (kind.equals("APPEND")) {
            beforeEntries(fromPeer, AppendEntriesRequestProto.parseFrom(body));
            return;
        }
        MessageKind message = switch (kind) {
            case "VOTE" -> kindOf(RequestVoteRequestProto.parseFrom(body));
            case "SNAPSHOT" ->
                InstallSnapshotRequestProto.parseFrom(body).getSnapshotChunk().getDone()
                        ? MessageKind.SNAPSHOT_LAST
                        : MessageKind.SNAPSHOT_PART;
            case "STAND" -> MessageKind.STAND;
            case "BEAT" -> MessageKind.BEAT;
            default -> MessageKind.OTHER;
        };
        passFrame(fromPeer, message, "");
        if (message == MessageKind.SNAPSHOT_LAST) {
            run.setInstallingSnapshot(true);
        }
    }

    private static MessageKind kindOf(RequestVoteRequestProto request) {
        if (!request.getPreVote()) {
            return MessageKind.VOTE;
        }
        // Followers keep their connections open with pre-votes of term 0.
        return request.getCandidateTerm() > 0 ? MessageKind.PREVOTE : MessageKind.OTHER;
    }

    private void beforeEntries(String fromPeer, AppendEntriesRequestProto request) throws IOException {
        MessageKind kind = MessageKind.ENTRY;
        String sizes = "";
        for (LogEntryProto entry : request.getEntriesList()) {
            boolean uncommitted = entry.getIndex() > request.getLeaderCommit();
            if (entry.hasConfigurationEntry() && uncommitted) {
                int old = entry.getConfigurationEntry().getOldPeersCount();
                kind = old > 0 ? MessageKind.JOINT : MessageKind.FINAL;
                sizes = ":" + (old > 0 ? old + ">" : "")
                        + entry.getConfigurationEntry().getPeersCount();
            } else if (entry.hasStateMachineLogEntry() && termsWithCommands.add(entry.getTerm()) && uncommitted) {
                kind = MessageKind.EPOCH;
            }
        }
        passFrame(fromPeer, request.getInitializing() ? MessageKind.NEWCOMER : kind, sizes);
    }

    @Override
    public void beforeRaftAnswer(String fromPeer, String kind) throws IOException {
        MessageKind message = switch (kind) {
            case "VOTE" -> MessageKind.BALLOT;
            case "APPEND" -> MessageKind.STORED;
            case "SNAPSHOT" -> MessageKind.INSTALLED;
            default -> MessageKind.OTHER;
        };
        passFrame(fromPeer, message, "");
    }

    /** As with TCP, a frame on a cut link comes late or its connection breaks, but no frame is skipped. */
    private void passFrame(String fromPeer, MessageKind kind, String details) throws IOException {
        Link link = new Link(Link.Layer.RAFT, Cluster.nodeOf(fromPeer), run.node());
        boolean breaks = network.breaksConnection(link);
        Network.Passage passage = network.enter(link, kind, details);
        long patience = passage.trapped() && !ANSWERS.contains(kind) ? Long.MAX_VALUE : RAFT_BREAKS_AFTER;
        boolean arrived =
                Time.await(patience, () -> run.isDead() || passage.isOpen().getAsBoolean());
        if (!arrived || breaks || run.isDead()) {
            throw new IOException(link + " is cut");
        }
    }

    @Override
    public <T> Future<T> httpExchange(int toPort, String uri, Buffer body, Supplier<Future<T>> exchange) {
        Link link = new Link(Link.Layer.HTTP, run.node(), cluster.ports().nodeAt(toPort));
        MessageKind kind = kindOf(link, uri, body);
        return cross(link, kind).compose(_ -> {
            Optional<Run> receiver = cluster.latestRun(link.to());
            return exchange.get().transform(answer -> {
                if (answer.failed()) {
                    return cross(link.reversed(), MessageKind.OTHER).compose(_ -> Future.failedFuture(answer.cause()));
                }
                return receiver.filter(Run::isDead).isPresent()
                        ? Future.failedFuture(new HttpClosedException("Connection was closed"))
                        : cross(link.reversed(), kind.answer()).map(answer.result());
            });
        });
    }

    private MessageKind kindOf(Link link, String uri, Buffer body) {
        return switch (uri.split("\\?")[0]) {
            case PeerTransport.PATH -> network.isCut(link) ? MessageKind.OTHER : kindOf(link, body.toJsonObject());
            case "/cluster/handover" -> MessageKind.NOTICE;
            case "/cluster/state" -> MessageKind.FORWARD;
            case "/cluster/relay" -> MessageKind.RELAY;
            default -> MessageKind.OTHER;
        };
    }

    private MessageKind kindOf(Link link, JsonObject message) {
        boolean byRaft = "raft".equals(message.getString("source"));
        MessageKind announcement = byRaft ? MessageKind.ANNOUNCE_RAFT : MessageKind.ANNOUNCE_BULLY;
        return switch (message.getString("type")) {
            case "coordinator" -> byRaft ? MessageKind.CLAIM_RAFT : MessageKind.CLAIM_BULLY;
            case "heartbeat" -> isNews(link, message.getValue("epoch")) ? announcement : MessageKind.HEARTBEAT;
            case "hello" -> kindOfHello(link, message.getJsonObject("from").getJsonObject("raft", new JsonObject()));
            case "election" -> MessageKind.ELECTION;
            case "step-down" -> MessageKind.RESIGN;
            case "goodbye" -> MessageKind.GOODBYE;
            case "poll" -> MessageKind.POLL;
            default -> MessageKind.OTHER;
        };
    }

    private MessageKind kindOfHello(Link link, JsonObject voter) {
        if (voter.getString("peer") == null || !isNews(link, voter.getString("peer") + voter.getValue("founders"))) {
            return MessageKind.HELLO;
        }
        return voter.getLong("incarnation", 0L) > 0 ? MessageKind.FOUNDED : MessageKind.OFFER;
    }

    private boolean isNews(Link link, Object content) {
        return sent.add(link.to() + " " + content);
    }

    private Future<Void> cross(Link link, MessageKind kind) {
        ContextInternal context = ContextInternal.current();
        Promise<Void> crossed = context == null ? Promise.promise() : context.promise();
        BooleanSupplier isOpen =
                run.isDead() ? () -> false : network.enter(link, kind, "").isOpen();
        completeWhen(isOpen, crossed, Time.now() + HTTP_BREAKS_AFTER);
        return crossed.future();
    }

    private void completeWhen(BooleanSupplier isOpen, Promise<Void> crossed, long deadline) {
        if (run.isDead() || Time.now() > deadline) {
            crossed.fail(new TimeoutException("the link is cut"));
        } else if (isOpen.getAsBoolean()) {
            crossed.complete();
        } else {
            CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> completeWhen(isOpen, crossed, deadline));
        }
    }
}
