package io.ringrift.agent.presence.io;

import io.ringrift.agent.presence.Followers;
import io.ringrift.agent.presence.PeerView;
import io.ringrift.agent.telemetry.Metrics;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Promise;
import java.lang.System.Logger.Level;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Answers the followers, and announces this pod as a peer while they get a list. It runs on the REST API's event loop. */
public final class PeerService {
    /** A longer hold would leave a client no way to tell a frozen agent from one that pauses for 2 s. */
    private static final Duration HOLD = Duration.ofSeconds(1);

    /** Limits the gossip that a program causes by coming and going in a loop. */
    private static final Duration ANNOUNCEMENT_INTERVAL = Duration.ofMillis(200);

    private final System.Logger log = System.getLogger(PeerService.class.getName());
    private final Context context;
    private final Supplier<Duration> clock;
    private final String run;
    private final Consumer<Boolean> announce;
    private final Followers<Future<Void>> followers = new Followers<>();
    private final Set<Future<Void>> connections = new HashSet<>();
    private final Queue<HeldRequest> held = new ArrayDeque<>();
    private volatile PeerView view = PeerView.NONE;
    private Answer answer;
    private long changes;
    private volatile boolean announced;
    private Duration nextAnnouncement = Duration.ZERO;
    private boolean stopped;
    private long timer = -1;

    public record Answer(String version, List<PeerView.Peer> peers) {}

    private record HeldRequest(Duration until, Promise<Answer> promise) {}

    /**
     * @param run keeps the versions of this process apart from those before a restart
     * @param announce tells the other members whether this pod is a peer
     */
    public PeerService(Context context, Supplier<Duration> clock, String run, Consumer<Boolean> announce) {
        this.context = context;
        this.clock = clock;
        this.run = run;
        this.announce = announce;
        this.answer = new Answer(run, List.of());
    }

    /** Takes the newest view, on the cores' thread. */
    public void observe(PeerView latest) {
        boolean changed = !latest.equals(view);
        view = latest;
        if (changed) {
            context.runOnContext(here -> update());
        }
    }

    /** Gives up this pod's share before the agent ends. Any thread may call it. */
    public void stop() {
        context.runOnContext(here -> {
            stopped = true;
            update();
        });
    }

    /**
     * Returns nothing if there are too many followers.
     *
     * @param version of the list that the follower has
     * @param disconnected completes when the request's connection closes, and identifies that connection
     */
    public Optional<Future<Answer>> follow(
            String id, String version, Future<Void> disconnected, boolean untilDisconnect) {
        if (!followers.asked(id, disconnected, untilDisconnect)) {
            return Optional.empty();
        }
        Promise<Answer> promise = Promise.promise();
        promise.future().onSuccess(sent -> followers.answered(id, disconnected, clock.get()));
        if (connections.add(disconnected)) {
            disconnected.onComplete(closed -> {
                connections.remove(disconnected);
                followers.disconnected(disconnected);
                update();
            });
        }
        answerHeldRequests(clock.get());
        if (answer.version.equals(version)) {
            held.add(new HeldRequest(clock.get().plus(HOLD), promise));
        } else {
            promise.complete(answer);
        }
        update();
        return Optional.of(promise.future());
    }

    /** Returns the pods that are peers now, without making this one a peer. */
    public List<PeerView.Peer> current(String self) {
        update();
        return answer.peers.stream()
                .filter(peer -> announced || !peer.nodeId().equals(self))
                .toList();
    }

    public void export(Metrics metrics) {
        metrics.gauge("ringrift_is_peer", "1 while this pod is a peer.", () -> announced ? 1 : 0);
    }

    public void leave(String id) {
        followers.remove(id);
        update();
    }

    private void update() {
        Duration now = clock.get();
        answerHeldRequests(now);
        followers.expire(now);
        boolean isPeer = !followers.isEmpty() && !answer.peers.isEmpty();
        if (isPeer != announced && now.compareTo(nextAnnouncement) >= 0) {
            announced = isPeer;
            nextAnnouncement = now.plus(ANNOUNCEMENT_INTERVAL);
            announce.accept(isPeer);
            log.log(
                    Level.INFO,
                    isPeer
                            ? "[Peers] This pod is a peer"
                            : "[Peers] This pod is no longer a peer: "
                                    + (followers.isEmpty() ? "no program follows the peers" : "its list is empty"));
        }
        context.owner().cancelTimer(timer);
        Stream.of(
                        Optional.ofNullable(held.peek()).map(HeldRequest::until),
                        followers.nextExpiry(),
                        isPeer == announced ? Optional.<Duration>empty() : Optional.of(nextAnnouncement))
                .flatMap(Optional::stream)
                .min(Duration::compareTo)
                .ifPresent(due ->
                        timer = context.owner().setTimer(due.minus(now).toMillis() + 1, fired -> update()));
    }

    private void answerHeldRequests(Duration now) {
        List<PeerView.Peer> peers = stopped ? List.of() : view.at(now);
        boolean changed = !peers.equals(answer.peers);
        if (changed) {
            answer = new Answer(run + "-" + ++changes, peers);
        }
        while (!held.isEmpty() && (changed || held.peek().until.compareTo(now) <= 0)) {
            held.remove().promise.complete(answer);
        }
    }
}
