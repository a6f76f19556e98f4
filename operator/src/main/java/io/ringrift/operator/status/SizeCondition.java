package io.ringrift.operator.status;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.ringrift.operator.api.AgentSpec;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import java.util.Optional;

/**
 * Says whether a cluster is small enough for stages 0 to 2. It is reported at every stage, because lowering the stage is
 * the emergency exit, and an emergency is too late to find out.
 */
final class SizeCondition {
    static final String TYPE = "SizeFitsAllStages";

    /**
     * A new leader of Bully's needs a TLS handshake with every member, and they should all fit into one lease. They run
     * on one thread, so more than one core does not help. docs/reference/figures.md has the measurements.
     */
    private static final int MEMBERS_PER_CORE = 500;

    private SizeCondition() {}

    static void put(Conditions conditions, AgentSpec agent, ClusterObservation seen) {
        int replicas = seen.members().size();
        int poolMembers =
                seen.reports().stream().mapToInt(AgentReport::poolMembers).max().orElse(0);
        put(conditions, agent, replicas + poolMembers);
    }

    static void put(Conditions conditions, AgentSpec agent, int members) {
        int most =
                (int) Math.round(MEMBERS_PER_CORE * Math.min(1, cpuLimit(agent).orElse(1.0)));
        if (members <= most) {
            conditions.put(
                    TYPE,
                    true,
                    "Fits",
                    "By calculation, stages 0 to 2 work with up to " + most + " members, pool pods included.");
            return;
        }
        String wayOut = members <= MEMBERS_PER_CORE
                ? "Remove spec.agent.resources.limits.cpu, or raise it to " + 1_000 / MEMBERS_PER_CORE
                        + "m for each member."
                : "Before you go below stage 3, scale the pools or spec.replicas down to " + MEMBERS_PER_CORE
                        + " members, and give the agents no CPU limit below 1; or split the cluster.";
        conditions.put(
                TYPE,
                false,
                "TooManyMembers",
                "With its pool pods, this cluster has more than " + most
                        + " members, the calculated limit of stages 0 to 2. Their elections may not finish. "
                        + wayOut);
    }

    private static Optional<Double> cpuLimit(AgentSpec agent) {
        try {
            return Optional.ofNullable(agent.resources())
                    .map(ResourceRequirements::getLimits)
                    .map(limits -> limits.get("cpu"))
                    .map(limit -> Quantity.getAmountInBytes(limit).doubleValue())
                    .filter(cores -> cores > 0);
        } catch (IllegalArgumentException unreadable) {
            // The API server refuses such a pod, and TemplateAccepted says so.
            return Optional.empty();
        }
    }
}
