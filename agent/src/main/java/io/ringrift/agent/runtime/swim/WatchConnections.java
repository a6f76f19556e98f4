package io.ringrift.agent.runtime.swim;

import io.ringrift.agent.membership.swim.MemberRecord;
import io.vertx.core.Context;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpConnection;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/** Keeps a connection open to each watched member, and reports when one ends. On SWIM's event loop only. */
final class WatchConnections {
    /** A request this often keeps both sides and any middlebox from closing the connection as idle. */
    private static final Duration KEEP_ALIVE = Duration.ofSeconds(25);

    private static final Duration RETRY = Duration.ofSeconds(2);

    private final Vertx vertx;
    private final SwimTcp tcp;
    private final LongConsumer broke;
    private final Map<Long, Link> links = new HashMap<>();

    /** @param broke takes the instance of the member whose connection ended */
    WatchConnections(Vertx vertx, SwimTcp tcp, LongConsumer broke) {
        this.vertx = vertx;
        this.tcp = tcp;
        this.broke = broke;
    }

    /** Connections to all other members are left to time out, because other requests may share them. */
    void watch(List<MemberRecord> members) {
        links.values()
                .removeIf(link -> members.stream().noneMatch(member -> member.instance() == link.member.instance()));
        for (MemberRecord member : members) {
            if (!links.containsKey(member.instance())) {
                Link link = new Link(member);
                links.put(member.instance(), link);
                link.connect();
            }
        }
    }

    private final class Link {
        private final MemberRecord member;
        private final Context context = vertx.getOrCreateContext();
        private HttpConnection connection;
        private long timer = -1;

        private Link(MemberRecord member) {
            this.member = member;
        }

        private boolean isWanted() {
            return this.equals(links.get(member.instance()));
        }

        private void connect() {
            if (isWanted()) {
                tcp.connect(member.http())
                        .onSuccess(opened -> {
                            context.runOnContext(run -> connected(opened));
                            opened.closeHandler(closed -> context.runOnContext(run -> ended(opened)));
                        })
                        .onFailure(failed -> context.runOnContext(run -> connectIn(RETRY)));
            }
        }

        private void connected(HttpConnection opened) {
            connection = opened;
            connectIn(KEEP_ALIVE);
        }

        private void ended(HttpConnection closed) {
            if (closed.equals(connection) && isWanted()) {
                connectIn(RETRY);
                broke.accept(member.instance());
            }
        }

        private void connectIn(Duration delay) {
            vertx.cancelTimer(timer);
            if (isWanted()) {
                timer = vertx.setTimer(delay.toMillis(), due -> connect());
            }
        }
    }
}
