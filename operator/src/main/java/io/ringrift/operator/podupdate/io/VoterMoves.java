package io.ringrift.operator.podupdate.io;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.ringrift.operator.kube.Refusals;
import io.ringrift.operator.logging.LoggerNames;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.podupdate.MisplacedVoter;
import io.ringrift.operator.podupdate.Placement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;

/**
 * Finds a voter that shares its node or zone with another and could run elsewhere. Whether a node has enough memory left, or may have the
 * pod's volume, only the scheduler knows: so what came out no better is not tried again for an hour. May be called from any thread.
 */
public final class VoterMoves {
    private static final System.Logger LOG = System.getLogger(LoggerNames.VOTER_MOVES);

    /** Nodes are read where voters share one, and not for each cluster by itself. */
    private static final Duration LOOK_AGAIN = Duration.ofSeconds(30);

    private static final Duration WITHOUT_THE_RIGHT = Duration.ofMinutes(10);
    private static final Duration TRY_AGAIN = Duration.ofHours(1);
    private static final int MOST_REMEMBERED = 1_000;

    private final KubernetesClient client;
    private final InstantSource clock;
    private List<Node> nodes = List.of();
    private Instant nodesUntil = Instant.MIN;
    private final Map<String, Tried> tried = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1;

        @Override
        protected boolean removeEldestEntry(Map.Entry<String, Tried> eldest) {
            return size() > MOST_REMEMBERED;
        }
    };

    /** Since when, the placements that a voter was moved out of; who comes back to one of them finds no better place. */
    private record Tried(Instant since, Set<Placement> placements) {}

    /** @param client with the right to list nodes; without it nobody is moved */
    public VoterMoves(KubernetesClient client, InstantSource clock) {
        this.client = client;
        this.clock = clock;
    }

    /** The voter to move now, if one is. */
    public Optional<MisplacedVoter> find(ClusterModel model, Placement placement, Optional<String> leader) {
        if (!placement.isCrowded()) {
            return Optional.empty();
        }
        List<Placement.Room> rooms = nodes().stream()
                .filter(node -> takes(node, model))
                .map(node -> new Placement.Room(
                        node.getMetadata().getName(),
                        Optional.ofNullable(labels(node).get(PodObservation.ZONE))))
                .toList();
        return placement.misplaced(rooms, leader).filter(found -> isNew(model, placement));
    }

    /** A voter was moved out of that placement. */
    public synchronized void moved(ClusterModel model, Placement placement) {
        Tried before = tried.get(model.uid());
        boolean old = before == null || isOver(before);
        Set<Placement> placements = new HashSet<>(old ? Set.of() : before.placements());
        placements.add(placement);
        tried.put(model.uid(), new Tried(old ? clock.instant() : before.since(), Set.copyOf(placements)));
    }

    private synchronized boolean isNew(ClusterModel model, Placement placement) {
        Tried before = tried.get(model.uid());
        return before == null || isOver(before) || !before.placements().contains(placement);
    }

    private boolean isOver(Tried before) {
        return clock.instant().isAfter(before.since().plus(TRY_AGAIN));
    }

    private synchronized List<Node> nodes() {
        Instant now = clock.instant();
        if (now.isBefore(nodesUntil)) {
            return nodes;
        }
        try {
            nodes = client.nodes().list().getItems();
            // The images that a node holds are most of what there is to say of it.
            nodes.forEach(node -> node.getStatus().setImages(List.of()));
            nodesUntil = now.plus(LOOK_AGAIN);
        } catch (KubernetesClientException e) {
            LOG.log(
                    System.Logger.Level.INFO,
                    "Voters that share a node stay where they are, because nodes cannot be listed: {0}",
                    Refusals.words(e));
            nodes = List.of();
            nodesUntil = now.plus(WITHOUT_THE_RIGHT);
        }
        return nodes;
    }

    private static boolean takes(Node node, ClusterModel model) {
        var template = model.spec().template();
        var pod = template == null ? null : template.getSpec();
        List<Toleration> tolerations = pod == null ? List.of() : pod.getTolerations();
        Map<String, String> selector = pod == null || pod.getNodeSelector() == null ? Map.of() : pod.getNodeSelector();
        boolean ready = node.getStatus().getConditions().stream()
                .anyMatch(condition -> "Ready".equals(condition.getType()) && "True".equals(condition.getStatus()));
        return ready
                && !Boolean.TRUE.equals(node.getSpec().getUnschedulable())
                && labels(node).entrySet().containsAll(selector.entrySet())
                && node.getSpec().getTaints().stream()
                        .filter(taint -> !"PreferNoSchedule".equals(taint.getEffect()))
                        .allMatch(taint -> tolerations.stream().anyMatch(toleration -> tolerates(toleration, taint)));
    }

    private static boolean tolerates(Toleration toleration, Taint taint) {
        boolean exists = "Exists".equals(toleration.getOperator());
        boolean key = Objects.equals(toleration.getKey(), taint.getKey())
                || (exists
                        && (toleration.getKey() == null || toleration.getKey().isEmpty()));
        boolean value = exists
                || Objects.equals(
                        Objects.requireNonNullElse(toleration.getValue(), ""),
                        Objects.requireNonNullElse(taint.getValue(), ""));
        boolean effect = toleration.getEffect() == null
                || toleration.getEffect().isEmpty()
                || toleration.getEffect().equals(taint.getEffect());
        return key && value && effect;
    }

    private static Map<String, String> labels(Node node) {
        return Objects.requireNonNullElse(node.getMetadata().getLabels(), Map.of());
    }
}
