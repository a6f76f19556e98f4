package io.ringrift.operator.rollout.hooks;

import io.javaoperatorsdk.operator.processing.event.ResourceID;
import io.ringrift.operator.api.HooksSpec;
import io.ringrift.operator.api.RingRiftCluster;
import io.ringrift.operator.model.Transition;
import io.ringrift.operator.rollout.HookVerdict;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;

/** The hooks of all clusters, {@code spec.rollout.hooks}: asks them and remembers what they said. Nothing here waits; may be called from any thread. */
public final class Hooks {
    private static final Duration ASK_AGAIN = Duration.ofSeconds(10);
    private static final int MOST_REMEMBERED = 2_000;

    private final Supplier<HookCalls> calls;
    private final InstantSource clock;
    private final PrometheusQueries queries;
    private final Map<ResourceID, Asked> gates = remembered();
    private final Map<ResourceID, String> troubles = remembered();

    /** What a gate was asked, when, and what it said; {@link HookVerdict#UNASKED} while it has not answered. */
    private record Asked(String url, String question, Instant at, HookVerdict consent) {}

    /**
     * @param hosts that may be called, in lower case
     * @param privateCas certificates in PEM that are trusted beside the public CAs
     */
    public Hooks(
            Vertx vertx,
            Set<String> hosts,
            Optional<String> privateCas,
            Optional<PrometheusServer> prometheus,
            InstantSource clock) {
        this.calls = new Supplier<>() {
            private HookCalls made;

            // Most operators never call anybody.
            @Override
            public synchronized HookCalls get() {
                made = made == null ? new HookCalls(vertx, hosts, HookTrust.load(privateCas)) : made;
                return made;
            }
        };
        this.clock = clock;
        this.queries = new PrometheusQueries(prometheus, calls, clock);
    }

    /** The queries of {@code spec.rollout.prometheus}, which share the hooks' client and CAs. */
    public PrometheusQueries queries() {
        return queries;
    }

    /** What is known of the gate's opinion; empty where the resource names none. */
    public synchronized Optional<HookVerdict> consent(ResourceID cluster, HooksSpec hooks) {
        Asked asked = gates.get(cluster);
        return Optional.ofNullable(hooks.gate())
                .map(url -> asked != null && asked.url().equals(url) ? asked.consent() : HookVerdict.UNASKED);
    }

    /** Asks the gate about a step, unless it was asked that a moment ago; {@link #consent} has the answer soon. */
    public void ask(ResourceID cluster, HooksSpec hooks, String question) {
        Instant now = clock.instant();
        synchronized (this) {
            Asked before = gates.get(cluster);
            boolean same = before != null
                    && before.url().equals(hooks.gate())
                    && before.question().equals(question);
            if (same && now.isBefore(before.at().plus(ASK_AGAIN))) {
                return;
            }
            gates.put(cluster, new Asked(hooks.gate(), question, now, same ? before.consent() : HookVerdict.UNASKED));
        }
        calls.get().get(hooks.gate()).onSuccess(objection -> {
            synchronized (this) {
                Asked latest = gates.get(cluster);
                if (latest != null
                        && latest.url().equals(hooks.gate())
                        && latest.question().equals(question)) {
                    gates.put(
                            cluster,
                            new Asked(latest.url(), question, latest.at(), new HookVerdict(question, objection)));
                }
            }
        });
    }

    /** Tells the listener of an Event, where the resource names one. */
    public void tell(RingRiftCluster cluster, Transition event) {
        String url = cluster.getSpec() == null
                ? null
                : cluster.getSpec().rollout().knownHooks().events();
        if (url == null) {
            return;
        }
        JsonObject document = new JsonObject()
                .put("namespace", cluster.getMetadata().getNamespace())
                .put("name", cluster.getMetadata().getName())
                .put("type", event.warning() ? "Warning" : "Normal")
                .put("reason", event.reason())
                .put("message", event.message())
                .put("time", clock.instant().toString());
        ResourceID id = ResourceID.fromResource(cluster);
        calls.get().post(url, document).onSuccess(objection -> {
            synchronized (this) {
                objection.ifPresentOrElse(why -> troubles.put(id, why), () -> troubles.remove(id));
            }
        });
    }

    /** Why the listener did not take the last Event, in a sentence; empty where it did, or there is none any more. */
    public synchronized Optional<String> trouble(ResourceID cluster, HooksSpec hooks) {
        return Optional.ofNullable(hooks.events())
                .flatMap(url -> Optional.ofNullable(troubles.get(cluster)))
                .map(why -> "spec.rollout.hooks.events did not accept the last Event: " + why);
    }

    /** A map that forgets its oldest entries. */
    static <K, V> Map<K, V> remembered() {
        return new LinkedHashMap<>() {
            private static final long serialVersionUID = 1;

            @Override
            protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
                return size() > MOST_REMEMBERED;
            }
        };
    }
}
