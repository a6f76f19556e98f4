package io.ringrift.operator.podupdate.io;

import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.podupdate.MisplacedVoter;
import io.ringrift.operator.podupdate.Placement;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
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
    private static final Duration TRY_AGAIN = Duration.ofHours(1);
    private static final int MOST_REMEMBERED = 1_000;

    private final NodeDirectory nodes;
    private final InstantSource clock;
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
        this.nodes = new NodeDirectory(client, clock);
        this.clock = clock;
    }

    /** Where those voters run. Before Kubernetes 1.35 a pod does not carry its zone, so its node is asked. */
    public Placement locate(Collection<String> voters, ClusterObservation seen) {
        Placement placement = Placement.of(voters, seen);
        Set<String> unlabelled = placement.nodesWithoutZone();
        return unlabelled.isEmpty() ? placement : placement.withZonesOfNodes(nodes.zonesOf(unlabelled));
    }

    /** The voter to move now, if one is. */
    public Optional<MisplacedVoter> find(ClusterModel model, Placement placement, Optional<String> leader) {
        if (!placement.isCrowded()) {
            return Optional.empty();
        }
        List<Placement.Room> rooms = nodes.schedulable().stream()
                .filter(node -> takes(node, model))
                .map(node -> new Placement.Room(
                        node.name(), Optional.ofNullable(node.labels().get(PodObservation.ZONE))))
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

    private static boolean takes(NodeDirectory.Schedulable node, ClusterModel model) {
        var template = model.spec().template();
        var pod = template == null ? null : template.getSpec();
        List<Toleration> tolerations = pod == null ? List.of() : pod.getTolerations();
        Map<String, String> selector = pod == null || pod.getNodeSelector() == null ? Map.of() : pod.getNodeSelector();
        return node.labels().entrySet().containsAll(selector.entrySet())
                && node.taints().stream()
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
}
