package io.ringrift.client;

import com.fasterxml.jackson.databind.JsonNode;
import java.lang.System.Logger.Level;
import java.net.ConnectException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpConnectTimeoutException;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import javax.net.ssl.SSLContext;

/** Sends requests to the agents of one cluster, and repeats them until there is an answer. */
final class Transport {
    private static final System.Logger LOG = System.getLogger("io.ringrift.client");

    private static final Duration CONNECT = Duration.ofSeconds(2);
    private static final long FIRST_PAUSE_MS = 50;
    private static final long LONGEST_PAUSE_MS = 2_000;
    /** So many failures in a row are logged. */
    private static final int WORTH_A_WORD = 5;

    private static final String[] PASSING = {
        "NO_QUORUM", "NOT_READY", "OUTCOME_UNKNOWN", "OVERLOADED", "TOO_MANY_REQUESTS"
    };

    private final Settings settings;
    private final TokenReader token;
    private final HttpClient http;
    /** Rises when an agent does not answer; the remainder by their number is the agent that is asked. */
    private final AtomicInteger preferred = new AtomicInteger();

    private volatile Optional<String> nodeId = Optional.empty();
    private volatile boolean hasMetAgent;

    Transport(Settings settings, Optional<SSLContext> tls) {
        this.settings = settings;
        this.token = new TokenReader(settings);
        HttpClient.Builder builder = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                // Agents are inside the cluster, and a proxy is for what is outside.
                .proxy(HttpClient.Builder.NO_PROXY)
                .connectTimeout(CONNECT);
        tls.ifPresent(builder::sslContext);
        http = builder.build();
    }

    List<String> urls() {
        return settings.urls();
    }

    /** @param agents asks an agent for its node id, which is done once */
    String nodeId(Supplier<String> agents) {
        if (nodeId.isEmpty()) {
            nodeId = Optional.of(nodeOfLimitedToken()
                    .or(settings::nodeId)
                    .orElseGet(() -> settings.besideTheAgent() ? agents.get() : Settings.hostName()));
        }
        return nodeId.get();
    }

    private Optional<String> nodeOfLimitedToken() {
        try {
            return token.read()
                    .flatMap(text ->
                            LimitedTokens.ownNode(text, settings.nodeId().orElseGet(Settings::hostName)));
        } catch (ConfigurationException unreadable) {
            // The next change reports it.
            return Optional.empty();
        }
    }

    /**
     * A request, however often it is made.
     *
     * @param target path and query
     * @param body empty: it has none
     * @param key the Idempotency-Key under which it is done once; empty: repeating it does no harm
     * @param epoch under which it is asked for
     * @param held for how long the agent was told to hold it
     */
    record Call(
            String method,
            String target,
            Optional<byte[]> body,
            Optional<String> key,
            Optional<Long> epoch,
            Duration held,
            Patience patience) {
        private Call withoutKey() {
            return new Call(method, target, body, Optional.empty(), epoch, held, patience);
        }

        private String name() {
            return method + " " + target.split("\\?", 2)[0];
        }
    }

    /**
     * The answer's JSON, after as many attempts as it takes.
     *
     * @throws ApiException an agent refuses, and to ask again would not help
     * @throws UnreachableException nobody answered in that time
     * @throws CancellationException the thread was interrupted
     */
    JsonNode send(Call wanted) {
        long began = System.nanoTime();
        Call call = wanted;
        int failures = 0;
        while (true) {
            int agent = preferred.get();
            Duration spent = Duration.ofNanos(System.nanoTime() - began);
            try {
                JsonNode answer = attempt(call, url(agent), call.patience().attempt(call.held(), spent));
                if (failures >= WORTH_A_WORD) {
                    LOG.log(Level.INFO, call.name() + ": works again.");
                }
                return answer;
            } catch (ApiException refused) {
                if (refused.is("LIMIT_EXCEEDED") && call.key().isPresent()) {
                    // Either the state is full, or only the memory for keys: then it works without one.
                    call = call.withoutKey();
                    continue;
                }
                boolean isUnsure = refused.is("OUTCOME_UNKNOWN") || refused.isFromProxy(hasMetAgent);
                if (!passes(refused, call.patience()) || (isUnsafe(wanted, call) && isUnsure)) {
                    throw refused;
                }
                pause(call, began, failures++, refused);
            } catch (UnreachableException silent) {
                if (isUnsafe(wanted, call) && !wasNeverSent(silent)) {
                    throw silent;
                }
                pause(call, began, failures++, silent);
            }
            preferred.compareAndSet(agent, agent + 1);
        }
    }

    /** Whether a repeat could take effect a second time. */
    private static boolean isUnsafe(Call wanted, Call call) {
        return wanted.key().isPresent() && call.key().isEmpty();
    }

    private static boolean wasNeverSent(UnreachableException silent) {
        return silent.getCause() instanceof ConnectException
                || silent.getCause() instanceof HttpConnectTimeoutException;
    }

    /** Whether the reason may pass: by itself, or, where the client tries for ever, because somebody changes the cluster or the credential. */
    private boolean passes(ApiException refused, Patience patience) {
        return refused.is(PASSING)
                || refused.isFromProxy(hasMetAgent)
                || (patience.isEndless()
                        && (refused.is("RAFT_DISABLED")
                                || (refused.is("UPGRADE_PENDING") && patience.awaitsUpgrade())
                                || (refused.is("UNAUTHORIZED")
                                        && settings.tokenFile().isPresent()
                                        && !LimitedTokens.isRevoked(refused))));
    }

    private static void pause(Call call, long began, int failures, RingRiftException failure) {
        long longest = Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS << Math.min(failures, 10));
        Duration pause = Duration.ofMillis(ThreadLocalRandom.current().nextLong(longest / 2, longest + 1));
        Duration spent = Duration.ofNanos(System.nanoTime() - began);
        if (pause.compareTo(call.patience().left(call.held(), spent)) >= 0) {
            throw failure;
        }
        if (failures + 1 == WORTH_A_WORD) {
            LOG.log(Level.WARNING, call.name() + ": " + failure.getMessage() + " Trying again.");
        }
        sleep(pause, call.name());
    }

    /** @throws CancellationException the thread was interrupted */
    static void sleep(Duration pause, String during) {
        try {
            Thread.sleep(pause.toMillis());
        } catch (InterruptedException e) {
            throw interrupted(during);
        }
    }

    private String url(int agent) {
        return settings.urls().get(Math.floorMod(agent, settings.urls().size()));
    }

    private JsonNode attempt(Call call, String url, Duration limit) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + call.target()))
                .method(
                        call.method(),
                        call.body().map(BodyPublishers::ofByteArray).orElse(BodyPublishers.noBody()));
        call.body().ifPresent(body -> request.header("Content-Type", "application/json"));
        call.key().ifPresent(key -> request.header("Idempotency-Key", key));
        call.epoch().ifPresent(epoch -> request.header("Ringrift-Epoch", epoch.toString()));
        Optional<String> credential = credential(call);
        credential.ifPresent(token -> request.header("Authorization", "Bearer " + token));

        HttpResponse<byte[]> response = exchange(call, url, request.build(), limit);
        JsonNode answer = Json.read(response.body());
        if (response.statusCode() >= 300 || !answer.isContainerNode()) {
            ApiException refused = ApiException.of(response.statusCode(), answer);
            if (!refused.is("UNKNOWN")) {
                hasMetAgent = true;
            }
            throw explained(refused, url, credential.isPresent());
        }
        hasMetAgent = true;
        return answer;
    }

    private Optional<String> credential(Call call) {
        try {
            return token.read();
        } catch (ConfigurationException unreadable) {
            // A read needs the credential only if the cluster protects reads, and then the agent says so.
            if (call.method().equals("GET")) {
                return Optional.empty();
            }
            throw unreadable;
        }
    }

    private HttpResponse<byte[]> exchange(Call call, String url, HttpRequest request, Duration limit) {
        CompletableFuture<HttpResponse<byte[]>> answer = http.sendAsync(request, BodyHandlers.ofByteArray());
        try {
            return answer.get(limit.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException late) {
            throw unreachable(url, "no answer within " + limit.toMillis() + " ms", late);
        } catch (ExecutionException failed) {
            Throwable cause = failed.getCause();
            throw unreachable(url, cause.getMessage() == null ? cause.toString() : cause.getMessage(), cause);
        } catch (InterruptedException e) {
            throw interrupted(call.name());
        } finally {
            // It closes the connection of a request that nobody waits for, so that the agent takes back what it would
            // have given.
            answer.cancel(true);
        }
    }

    private static UnreachableException unreachable(String url, String why, Throwable cause) {
        return new UnreachableException(
                "No agent answers at " + url + " (" + why + "): start one there, or set " + Settings.URL
                        + " to where one is.",
                cause);
    }

    private static CancellationException interrupted(String during) {
        Thread.currentThread().interrupt();
        return new CancellationException("interrupted during " + during);
    }

    private ApiException explained(ApiException refused, String url, boolean hadCredential) {
        return switch (refused.code()) {
            case "UNAUTHORIZED" ->
                refused.with(
                        hadCredential
                                ? "The credential that was sent to " + url + " comes from "
                                        + settings.tokenFile()
                                                .map(file -> Settings.TOKEN_FILE + "=" + file)
                                                .orElse(Settings.TOKEN + " or the builder")
                                        + "."
                                : "None was sent: set " + Settings.TOKEN + ", or " + Settings.TOKEN_FILE
                                        + " to a file with it.");
            case "RAFT_DISABLED" ->
                refused.with("Keys, work and locks need stage 3 or 4 (spec.stage of the RingRiftCluster), and"
                        + " spec.consensus.mode must not be bully. What the cluster holds is suspended until then.");
            case "NO_QUORUM" -> refused.with("A majority of the cluster's voters has to run and reach each other.");
            default -> refused;
        };
    }
}
