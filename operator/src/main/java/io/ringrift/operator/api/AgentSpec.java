package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.Size;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.api.model.SecurityContext;

/**
 * The sidecar.
 *
 * @param image null: the operator's default, recorded in status when the cluster is first seen
 * @param resources null: the operator's default
 * @param logLevel never null
 * @param imagePullPolicy null: the operator's default
 * @param securityContext null: the operator's alone; what is set in it replaces the operator's, field by field
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record AgentSpec(
        @JsonPropertyDescription(
                "The agent's image. Default: the chart's agent.image at the time when this cluster's first agent"
                        + " started. Upgrading the operator does not change it.")
        @Size(min = 1, max = 500) String image,

        @JsonPropertyDescription(
                "CPU and memory of the agent's container. Default: requests of 100m and 144Mi, and a limit of"
                        + " 256Mi. The memory limit sets the size limit of the replicated state.")
        ResourceRequirements resources,

        @JsonPropertyDescription(
                "The lowest level that agents log: TRACE, DEBUG, INFO, WARN or ERROR. A change needs no" + " restart.")
        @Default("INFO")
        LogLevel logLevel,

        @JsonPropertyDescription(
                "Pull policy of the agent's image: Always, IfNotPresent or Never. Default: the chart's"
                        + " agent.imagePullPolicy, or else IfNotPresent; but Never for an image ringrift/NAME without a registry.")
        ImagePullPolicy imagePullPolicy,

        @JsonPropertyDescription(
                "Security context of the agent's container. Each field set here replaces the operator's."
                        + " Default: the restricted pod security standard, a read-only root file system, and the user"
                        + " ids of the pod template, or else 10001. On OpenShift the namespace assigns the ids.")
        SecurityContext securityContext,

        @JsonPropertyDescription(
                "The format of the agents' logs: text or json. Default: text. A change needs no restart.")
        @JsonInclude(JsonInclude.Include.NON_NULL)
        LogFormat logFormat) {
    public AgentSpec {
        logLevel = logLevel == null ? LogLevel.INFO : logLevel;
    }

    /** The defaults. */
    static final AgentSpec UNSET = new AgentSpec(null, null, null, null, null, null);
}
