package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Max;
import io.fabric8.generator.annotation.Min;
import io.fabric8.generator.annotation.Pattern;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.model.annotation.SpecReplicas;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;
import java.util.Optional;

/**
 * What the user wants. What the user left out is filled with its default here, so that the rest of the operator never
 * meets a null but where a component says so.
 *
 * @param stage 0 to 4: where the cluster should be
 * @param replicas number of members, never null
 * @param template the workload's pod; null: the agent alone
 * @param workloadRef a workload that somebody else owns; null: the operator makes the StatefulSet
 * @param agent never null
 * @param membership never null
 * @param consensus never null
 * @param storage null: no volume, what the agents write does not outlive their pods
 * @param rollout never null
 * @param security never null
 * @param ports never null
 * @param disruptionBudget whether the operator makes a PodDisruptionBudget, never null
 * @param awaitReadiness false: a pod counts as ready once its agent is and all its containers have started; never null
 * @param work null: the defaults
 * @param backup null: no scheduled backups
 * @param volumeClaimTemplates null: the workload has no volumes of its own
 * @param takeOverDisksOf null: the volumes are this cluster's own
 * @param commonMetadata null: none
 * @param service null: the defaults
 * @param outside null: no outside port
 * @param updateStrategy null: the defaults
 * @param ephemeralState null: false
 */
@RecordBuilder
@JsonIgnoreProperties(ignoreUnknown = true)
@ValidationRule(value = Rules.VOTERS_AT_MOST_REPLICAS, message = Rules.VOTERS_AT_MOST_REPLICAS_MESSAGE)
@ValidationRule(value = Rules.RAFT_NEEDS_VOTERS, message = Rules.RAFT_NEEDS_VOTERS_MESSAGE)
@ValidationRule(value = Rules.LEADER_NEEDS_READINESS, message = Rules.LEADER_NEEDS_READINESS_MESSAGE)
@ValidationRule(value = Rules.TEMPLATE_OR_REFERENCE, message = Rules.TEMPLATE_OR_REFERENCE_MESSAGE)
@ValidationRule(value = Rules.REFERENCE_WITHOUT_STORAGE, message = Rules.REFERENCE_WITHOUT_STORAGE_MESSAGE)
@ValidationRule(value = Rules.REFERENCE_WITHOUT_FINISH, message = Rules.REFERENCE_WITHOUT_FINISH_MESSAGE)
@ValidationRule(value = Rules.REFERENCE_WITHOUT_STRATEGY, message = Rules.REFERENCE_WITHOUT_STRATEGY_MESSAGE)
public record RingRiftClusterSpec(
        @JsonPropertyDescription(
                "The desired stage. 0: HTTP polling and Bully. 1: SWIM with HTTP polling as fallback. 2:"
                        + " SWIM. 3: SWIM, and Raft with Bully as fallback. 4: SWIM and Raft. Keys, work and locks need"
                        + " 3 or 4. A new cluster starts at this stage. Later the operator raises it one at a time,"
                        + " and lowers it at once.")
        @Required
        @Min(0) @Max(4) Integer stage,

        @SpecReplicas
        @JsonPropertyDescription(
                "The number of members (pods), at most 1000. 0 stops the cluster. Ignored with workloadRef,"
                        + " because the workload's pods are the members.")
        @Min(0) @Max(1000) @Default("3")
        Integer replicas,

        @JsonPropertyDescription(
                "The workload's pod template, as in a StatefulSet. The agent is added as a native sidecar. If"
                        + " unset, the pods contain only the agent.")
        PodTemplateSpec template,

        @JsonPropertyDescription(
                "An existing workload in this namespace, instead of template. It gets the agent once its"
                        + " annotation ringrift.io/inject names this resource.")
        WorkloadRef workloadRef,

        @JsonPropertyDescription("The sidecar's image, resources and log level.")
        AgentSpec agent,

        @JsonPropertyDescription("Failure detection.")
        @ValidationRule(value = Rules.SWIM_TIMES, message = Rules.SWIM_TIMES_MESSAGE)
        @ValidationRule(value = Rules.HTTP_TIMES, message = Rules.HTTP_TIMES_MESSAGE)
        MembershipSpec membership,

        @JsonPropertyDescription("Leader election and Raft.")
        @ValidationRule(value = Rules.VOTER_NAMES_COUNT, message = Rules.VOTER_NAMES_COUNT_MESSAGE)
        ConsensusSpec consensus,

        @JsonPropertyDescription("A persistent volume for each agent. Keys, work and locks need it, or else"
                + " ephemeralState. It can be added and enlarged later; other changes need status.correctable.")
        StorageSpec storage,

        @JsonPropertyDescription("How the operator changes the stage.")
        @ValidationRule(value = Rules.VERIFY_BEFORE_DEADLINE, message = Rules.VERIFY_BEFORE_DEADLINE_MESSAGE)
        RolloutSpec rollout,

        @JsonPropertyDescription("Protection of the agents' traffic.")
        SecuritySpec security,

        @JsonPropertyDescription("The agents' ports. Immutable unless status.correctable lists them.")
        @ValidationRule(value = Rules.PORTS_DIFFER, message = Rules.PORTS_DIFFER_MESSAGE)
        PortsSpec ports,

        @JsonPropertyDescription(
                "Creates a PodDisruptionBudget that keeps a majority of the agents running while nodes are"
                        + " drained. Set it to false if you have your own budget for these pods: Kubernetes evicts no"
                        + " pod that two budgets select.")
        @Default("true")
        Boolean disruptionBudget,

        @JsonPropertyDescription(
                "Set it to false if your containers are unready on purpose, such as standbys that are ready"
                        + " only while they lead. The status and pod replacement then count a pod as ready once its"
                        + " agent is ready and all its containers have started.")
        @Default("true")
        Boolean awaitReadiness,

        @JsonPropertyDescription("How pods that hold work items are treated by rolls, scale-ins and node autoscalers.")
        // Left out if it is unset, so that the digest of a resource without it stays what it was.
        @JsonInclude(JsonInclude.Include.NON_NULL)
        WorkSpec work,

        @JsonPropertyDescription("Scheduled backups of keys, work, assignments and locks, and their automatic restore.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        BackupSpec backup,

        @JsonPropertyDescription(
                "Persistent volumes for the workload, as in a StatefulSet: each pod gets its own claims. Templates can be"
                        + " added, removed and enlarged later. Claims with a volume are never deleted.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Size(max = 16) List<PersistentVolumeClaim> volumeClaimTemplates,

        @JsonPropertyDescription(
                "Allows using volumes that hold the state of another cluster, as NAMESPACE/NAME, after a"
                        + " restore into another namespace. The status gives the value. Keep it from then on.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        @Size(max = 128) @Pattern("^[-a-z0-9]+/[-a-z0-9]+$") String takeOverDisksOf,

        @JsonPropertyDescription(
                "Labels and annotations for every generated object, also pods, volume claims and pools' pods. A change"
                        + " restarts nothing.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        CommonMetadata commonMetadata,

        @JsonPropertyDescription("The Service NAME, which routes to any ready member.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        ServiceSettings service,

        @JsonPropertyDescription("Opens a port for machines outside Kubernetes, and the Service NAME-outside. It uses"
                + " TLS, and accepts only limited tokens. Off unless set; {} gives the defaults. A change"
                + " restarts nothing.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        OutsideSpec outside,

        @JsonPropertyDescription("How quickly pods are replaced after a change of the template. A change restarts"
                + " nothing, and applies to a roll that is under way. Not allowed with workloadRef.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        UpdateStrategySpec updateStrategy,

        @JsonPropertyDescription("If true, the cluster stores keys, work and locks without volumes, and loses them"
                + " with the voters' pods. A change restarts nothing.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        Boolean ephemeralState)
        implements RingRiftClusterSpecBuilder.With {
    public RingRiftClusterSpec {
        stage = stage == null ? 0 : stage;
        replicas = replicas == null ? 3 : replicas;
        agent = agent == null ? AgentSpec.UNSET : agent;
        membership = membership == null ? MembershipSpec.UNSET : membership;
        consensus = consensus == null ? ConsensusSpec.UNSET : consensus;
        rollout = rollout == null ? RolloutSpec.UNSET : rollout;
        security = security == null ? SecuritySpec.UNSET : security;
        ports = ports == null ? PortsSpec.UNSET : ports;
        disruptionBudget = disruptionBudget == null || disruptionBudget;
        awaitReadiness = awaitReadiness == null || awaitReadiness;
    }

    /** The workload's claim templates; never null. */
    public List<PersistentVolumeClaim> knownClaimTemplates() {
        return volumeClaimTemplates == null ? List.of() : volumeClaimTemplates;
    }

    /** Whether the members have volume claims, for the agent or for the workload. */
    public boolean hasClaims() {
        return storage != null || !knownClaimTemplates().isEmpty();
    }

    /** The adopted workload's volume for the replicated state. */
    public Optional<String> stateVolume() {
        return Optional.ofNullable(workloadRef).map(WorkloadRef::stateVolume);
    }

    /** Whether Raft's log is meant to be on persistent volumes, the operator's or the owner's. */
    public boolean persistsState() {
        return storage != null || stateVolume().isPresent();
    }

    /** Whether the owner allows a state without volumes. */
    public boolean allowsEphemeralState() {
        return Boolean.TRUE.equals(ephemeralState);
    }

    /** Whether the state may end with its pods. One that is on its way to volumes may not. */
    public boolean acceptsLoss() {
        return allowsEphemeralState() && !persistsState();
    }

    /** The field that gives this cluster volumes. */
    public String volumeField() {
        return workloadRef == null ? "spec.storage" : "spec.workloadRef.stateVolume";
    }

    /** The settings for work items, with defaults if the resource has none. */
    public WorkSpec knownWork() {
        return work == null ? WorkSpec.UNSET : work;
    }

    public UpdateStrategySpec knownUpdateStrategy() {
        return updateStrategy == null ? UpdateStrategySpec.UNSET : updateStrategy;
    }

    /**
     * The switches that agents get at that stage of this cluster: the stage's, unless the resource sets modes itself.
     *
     * @throws IllegalArgumentException if there is no such stage
     */
    public Modes modesAt(int atStage) {
        return Modes.ofStage(atStage).overriddenBy(membership, consensus);
    }
}
