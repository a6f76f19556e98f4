package io.ringrift.operator.kube;

import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringrift.operator.model.Obstacle;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * What the API server refused, so that the same is not asked again with every look at a cluster. It may be taken later, when a quota, a
 * policy or a right has changed. Bounded: what is forgotten is asked once more. Thread-safe.
 */
public final class Refusals {
    private static final int MOST_REMEMBERED = 2_000;

    /**
     * The answers that say nothing about the object: who asks is not known, too much is asked, or the server is not well. All others are about the
     * object, whatever their number: a server-side apply with a key that stands twice, for instance, is answered with 500.
     */
    private static final Set<Integer> TROUBLE_OF_THE_SERVERS = Set.of(401, 429, 502, 503, 504);

    private final Map<ObjectKey, Refused> refused = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<ObjectKey, Refused> eldest) {
            return size() > MOST_REMEMBERED;
        }
    };

    private record Refused(HasMetadata wanted, Obstacle obstacle, Instant until) {}

    /** Whether the API server has judged what it was sent; else it is asked again soon, for this object and all others. */
    public static boolean isRefusal(KubernetesClientException answer) {
        return answer.getCode() > 0 && !TROUBLE_OF_THE_SERVERS.contains(answer.getCode());
    }

    /** Whether Kubernetes says that it could not judge a request. The code cannot tell: it is 500 for some invalid objects too. */
    public static boolean isOutage(String kubernetesWords) {
        return Stream.of(
                        "failed calling webhook",
                        "etcdserver:",
                        // OpenShift's rule for owners learns of a new CRD only within 30 s.
                        "cannot find RESTMapping",
                        "the object has been modified",
                        "status unknown for quota")
                .anyMatch(kubernetesWords::contains);
    }

    static Obstacle obstacle(KubernetesClientException answer, HasMetadata sent) {
        String words = words(answer, sent);
        return isOutage(words(answer)) ? Obstacle.outage(sent, words) : Obstacle.refused(sent, words);
    }

    /** Whether a server-side apply had a field that the CRD lacks. */
    public static boolean isAboutUnknownField(KubernetesClientException answer) {
        return words(answer).contains("field not declared in schema");
    }

    /** OpenShift lets only those who may delete an object change its owners, and the operator may delete no Secret. */
    static boolean isAboutOwner(KubernetesClientException answer) {
        return words(answer).contains("cannot set an ownerRef");
    }

    /** What a person needs of the answer: the API server's own words, without the request's address. */
    public static String words(KubernetesClientException answer) {
        String said = answer.getStatus() == null ? null : answer.getStatus().getMessage();
        return Redaction.withoutStructures(said == null ? reason(answer) : said);
    }

    /** Use this one if the request had a user's containers, whose values an admission policy may quote. */
    public static String words(KubernetesClientException answer, HasMetadata sent) {
        return Redaction.withoutTemplate(words(answer), sent);
    }

    /** Where no server answered, the first failure that says anything: some have no message. */
    private static String reason(Throwable failure) {
        if (failure.getMessage() != null) {
            return failure.getMessage();
        }
        return failure.getCause() == null ? failure.getClass().getSimpleName() : reason(failure.getCause());
    }

    /** The words with which exactly this was refused a moment ago. */
    synchronized Optional<Obstacle> known(HasMetadata wanted, Instant now) {
        return Optional.ofNullable(refused.get(ObjectKey.of(wanted)))
                .filter(before -> before.wanted().equals(wanted) && now.isBefore(before.until()))
                .map(Refused::obstacle);
    }

    /** The words with which anything of this name was refused last, however long ago. A corrected template must not inherit them. */
    synchronized Optional<Obstacle> last(HasMetadata wanted) {
        return Optional.ofNullable(refused.get(ObjectKey.of(wanted)))
                .filter(before ->
                        !(wanted instanceof StatefulSet) || before.wanted().equals(wanted))
                .map(Refused::obstacle);
    }

    synchronized void remember(HasMetadata wanted, Obstacle obstacle, Instant until) {
        refused.put(ObjectKey.of(wanted), new Refused(wanted, obstacle, until));
    }

    synchronized void forget(HasMetadata wanted) {
        refused.remove(ObjectKey.of(wanted));
    }
}
