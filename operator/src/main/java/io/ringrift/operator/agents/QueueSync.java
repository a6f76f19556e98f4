package io.ringrift.operator.agents;

import io.ringrift.operator.observation.HeldWork;
import io.ringrift.operator.observation.QueueObservation;
import io.vertx.core.Future;
import io.vertx.core.buffer.Buffer;
import io.vertx.core.http.HttpMethod;
import io.vertx.core.json.JsonObject;
import java.net.HttpURLConnection;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * One exchange with a cluster's work queue: reads who holds work, and makes the operator's cordons what they should
 * be. A cordon names its pod's uid and expires, so it outlives neither the pod nor the operator.
 * Lives on the event loop.
 */
final class QueueSync {
    /** Long enough for another operator to take over, and short enough that the work goes on if none does. */
    private static final int TTL_SECONDS = 120;

    private static final int RENEW_BELOW_SECONDS = 80;
    private static final String OWNER = "operator/";

    /** The owners of cordons that are bound to a pod, by the operator or by the kubectl plugin. */
    private static final Pattern BOUND_OWNER = Pattern.compile("(?:operator|kubectl)/(.+)");

    /** Cordons are set one after the other. The rest follow in the next exchange, so that this one stays recent. */
    private static final int MOST_CORDONS_AT_ONCE = 200;

    /** Older agents list work with its configuration, in pages of about a megabyte. */
    private static final int MOST_PAGES = 20;

    private final AgentClient client;
    private final AgentEndpoint agent;
    private final String token;
    private final Map<String, String> wanted;
    private final Map<String, AgentEndpoint> members;
    private final Instant now;

    private final Map<String, QueueDocuments.Node> nodes = new HashMap<>();
    private List<String> postponed = List.of();
    private boolean votersTooOld;

    /**
     * @param wanted the uid of each pod to cordon, by its name
     * @param members the pods that have the members' names now
     */
    QueueSync(
            AgentClient client,
            AgentEndpoint agent,
            String token,
            Map<String, String> wanted,
            Map<String, AgentEndpoint> members,
            Instant now) {
        this.client = client;
        this.agent = agent;
        this.token = token;
        this.wanted = wanted;
        this.members = members;
        this.now = now;
    }

    /** Never fails: a failure is an observation too. */
    Future<QueueObservation> run() {
        return get("/members/work")
                .compose(answer -> {
                    if (QueueDocuments.hasCode(answer, "RAFT_DISABLED")) {
                        return Future.<QueueObservation>succeededFuture(new QueueObservation.Off());
                    }
                    Future<Void> read = isUnknownRequest(answer)
                            ? list("claimed", "", MOST_PAGES).compose(done -> list("running", "", MOST_PAGES))
                            : update(QueueDocuments.overview(answer, now));
                    return read.map(done -> observation());
                })
                .otherwise(failure ->
                        new QueueObservation.Unreadable("asking " + agent.member() + ": " + phrase(failure)));
    }

    private static String phrase(Throwable failure) {
        return (failure instanceof QueueDocuments.BadAnswerException ? failure : AgentException.of(failure))
                .getMessage();
    }

    private static boolean isUnknownRequest(AgentClient.Answer answer) {
        return answer.status() == HttpURLConnection.HTTP_NOT_FOUND || QueueDocuments.hasCode(answer, "UPGRADE_PENDING");
    }

    private Future<Void> update(QueueDocuments.Overview overview) {
        overview.nodes().forEach(node -> nodes.put(node.id(), node));
        Future<Void> done = Future.succeededFuture();
        for (QueueDocuments.Node node : overview.nodes()) {
            for (String owner : node.cordons().keySet()) {
                if (isObsolete(node.id(), owner)) {
                    done = done.compose(next -> release(node.id(), owner));
                }
            }
        }
        // The first cordon makes the log unreadable for older agents, so a cluster without work is spared it.
        if (overview.unfinished() > 0 || !overview.nodes().isEmpty()) {
            List<String> due = wanted.keySet().stream()
                    .filter(member -> secondsLeft(member) < RENEW_BELOW_SECONDS)
                    .sorted(Comparator.comparingDouble(this::secondsLeft))
                    .toList();
            postponed = due.stream().skip(MOST_CORDONS_AT_ONCE).toList();
            for (String member : due.subList(0, due.size() - postponed.size())) {
                done = done.compose(next -> cordon(member));
            }
        }
        return done;
    }

    private boolean isObsolete(String node, String owner) {
        if (owner.startsWith(OWNER)) {
            return !owner.equals(OWNER + wanted.get(node));
        }
        Matcher bound = BOUND_OWNER.matcher(owner);
        return bound.matches()
                && members.containsKey(node)
                && !bound.group(1).equals(members.get(node).pod());
    }

    private double secondsLeft(String member) {
        QueueDocuments.Node node = nodes.get(member);
        return node == null ? 0 : node.cordons().getOrDefault(OWNER + wanted.get(member), 0.0);
    }

    private Future<Void> cordon(String member) {
        if (votersTooOld) {
            return Future.succeededFuture();
        }
        JsonObject body = JsonObject.of(
                "owner", OWNER + wanted.get(member), "reason", "its pod is about to go", "ttl_seconds", TTL_SECONDS);
        return change(HttpMethod.POST, cordonPath(member), Optional.of(body.toBuffer()));
    }

    private Future<Void> release(String node, String owner) {
        return change(HttpMethod.DELETE, cordonPath(node) + "?owner=" + encoded(owner), Optional.empty());
    }

    /** The answer tells what the node holds at that position of the log, so nothing can have slipped in between. */
    private Future<Void> change(HttpMethod method, String path, Optional<Buffer> body) {
        return client.request(agent, method, path, token, body).map(answer -> {
            if (isUnknownRequest(answer)) {
                votersTooOld = true;
            } else {
                QueueDocuments.Node node = QueueDocuments.node(answer, now);
                nodes.put(node.id(), node);
            }
            return null;
        });
    }

    /** Asks an older agent. Claimed work is listed before running work, so an item that starts meanwhile is seen. */
    private Future<Void> list(String status, String after, int pagesLeft) {
        if (pagesLeft == 0) {
            return Future.failedFuture(new AgentException("it lists more than " + MOST_PAGES + " pages of held work"));
        }
        return get("/work?limit=1000&status=" + status + after).compose(answer -> {
            QueueDocuments.Page page = QueueDocuments.page(answer);
            page.holders().forEach(node -> nodes.merge(node.id(), node, QueueDocuments.Node::plus));
            return page.next()
                    .map(next -> list(status, "&after=" + encoded(next), pagesLeft - 1))
                    .orElseGet(Future::succeededFuture);
        });
    }

    private QueueObservation observation() {
        Map<String, HeldWork> held = new HashMap<>();
        Set<String> cordonedByOthers = new HashSet<>();
        nodes.forEach((id, node) -> {
            node.work().ifPresent(work -> held.put(id, work));
            if (node.cordons().keySet().stream().anyMatch(owner -> !owner.startsWith(OWNER))) {
                cordonedByOthers.add(id);
            }
        });
        Map<String, String> prepared = new HashMap<>(wanted);
        if (!votersTooOld) {
            postponed.forEach(prepared::remove);
        }
        Set<String> cordoned = prepared.keySet().stream()
                .filter(member -> secondsLeft(member) > 0)
                .map(wanted::get)
                .collect(Collectors.toSet());
        return new QueueObservation.Read(held, cordonedByOthers, Set.copyOf(prepared.values()), cordoned);
    }

    private Future<AgentClient.Answer> get(String path) {
        return client.request(agent, HttpMethod.GET, path, token, Optional.empty());
    }

    static String cordonPath(String node) {
        return "/members/" + encoded(node) + "/cordon";
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
