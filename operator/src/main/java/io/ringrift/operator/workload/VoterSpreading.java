package io.ringrift.operator.workload;

import io.fabric8.kubernetes.api.model.Affinity;
import io.fabric8.kubernetes.api.model.AffinityBuilder;
import io.fabric8.kubernetes.api.model.PodAntiAffinityBuilder;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTerm;
import io.fabric8.kubernetes.api.model.WeightedPodAffinityTermBuilder;
import io.ringrift.operator.model.ClusterModel;
import io.ringrift.operator.model.Labels;
import java.util.Map;
import java.util.TreeMap;

/**
 * Where the scheduler would best put a member: apart from the other voters, so that no node or zone takes a majority with it, and then where few members
 * are. It is a preference: a pod that finds no such place runs elsewhere.
 *
 * <p>All of it is anti-affinity. Topology spread constraints of our own would turn off those that schedulers have by themselves, and one by
 * zone would have every node ignored where nodes have no zone.
 *
 * <p>Every pod is made from the same template, so those that do not vote stay away from voters too. The weights bound that: a node without a voter gets at
 * most one member more than others.
 */
final class VoterSpreading {
    private static final String NODE = "kubernetes.io/hostname";
    private static final String ZONE = "topology.kubernetes.io/zone";

    private VoterSpreading() {}

    /** The user's affinity, null for none, with ours where it says nothing about keeping pods apart. */
    static Affinity of(ClusterModel model, Affinity wanted) {
        if (wanted != null && wanted.getPodAntiAffinity() != null) {
            return wanted;
        }
        var voters = new TreeMap<>(model.selector());
        voters.put(Labels.VOTER, Labels.IS_VOTER);
        return (wanted == null ? new AffinityBuilder() : new AffinityBuilder(wanted))
                .withPodAntiAffinity(new PodAntiAffinityBuilder()
                        .withPreferredDuringSchedulingIgnoredDuringExecution(
                                apart(100, voters, NODE),
                                apart(100, voters, ZONE),
                                apart(40, model.selector(), NODE),
                                apart(40, model.selector(), ZONE))
                        .build())
                .build();
    }

    private static WeightedPodAffinityTerm apart(int weight, Map<String, String> pods, String topology) {
        return new WeightedPodAffinityTermBuilder()
                .withWeight(weight)
                .withNewPodAffinityTerm()
                .withTopologyKey(topology)
                .withNewLabelSelector()
                .withMatchLabels(pods)
                .endLabelSelector()
                .endPodAffinityTerm()
                .build();
    }
}
