package io.ringrift.operator.model;

import io.ringrift.operator.api.ImagePullPolicy;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the pods of all clusters owe to the Kubernetes that they run in, and to how the operator was installed there. None of it is a user's
 * wish about a pod: where it changes, pods follow when they are made anew for another reason.
 *
 * @param assignsUserIds whether namespaces assign user ids to pods and refuse others, as on OpenShift
 * @param clusterDomain the DNS domain of Services, without dots around it
 * @param imagePullSecrets names of Secrets that every pod pulls with, beside its template's own
 * @param imagePullPolicy of agents whose resource names none
 * @param podMonitorLabels what Prometheus selects PodMonitors by
 * @param operatorNamespace where the operator's pods run
 */
public record Platform(
        boolean assignsUserIds,
        String clusterDomain,
        List<String> imagePullSecrets,
        ImagePullPolicy imagePullPolicy,
        Map<String, String> podMonitorLabels,
        String operatorNamespace) {
    /** What certificates have always named, and what most clusters have. */
    public static final String USUAL_DOMAIN = "cluster.local";

    /** A Kubernetes without anything special. */
    public static final Platform PLAIN =
            new Platform(false, USUAL_DOMAIN, List.of(), ImagePullPolicy.IF_NOT_PRESENT, Map.of(), "ringrift-system");

    public Platform {
        imagePullSecrets = List.copyOf(imagePullSecrets);
        podMonitorLabels = Map.copyOf(podMonitorLabels);
    }

    /** Labels of an object with those of the user's choice, of which none can replace what the operator finds its objects by. */
    public Map<String, String> podMonitorLabels(Map<String, String> ours) {
        var labels = new TreeMap<>(ours);
        podMonitorLabels.forEach((key, value) -> {
            if (!key.startsWith(Labels.PREFIX) && !key.equals(Labels.MANAGED_BY)) {
                labels.put(key, value);
            }
        });
        return labels;
    }
}
