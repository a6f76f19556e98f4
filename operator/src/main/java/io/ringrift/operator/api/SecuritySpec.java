package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.fabric8.generator.annotation.ValidationRule;

/**
 * What protects the agents' traffic; no component is null.
 *
 * @param gossipEncryption seals SWIM's packets
 * @param tls HTTP and Raft between pods by TLS from the cluster's own CA
 * @param networkPolicy closes SWIM and Raft to all but members, HTTP to what is outside of this Kubernetes
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record SecuritySpec(
        @JsonPropertyDescription(
                "Encrypts SWIM's packets with AES-256-GCM. The operator creates and rotates the keys." + " Immutable.")
        @Default("true")
        @ValidationRule(
                value = Rules.UNCHANGED,
                message =
                        "gossipEncryption cannot be changed: agents that seal and agents that do not cannot hear each other")
        Boolean gossipEncryption,

        @JsonPropertyDescription(
                "TLS between the pods, with a CA that the operator creates for this cluster. Immutable.")
        @Default("true")
        @ValidationRule(
                value = Rules.UNCHANGED,
                message = "tls cannot be changed: agents with and without TLS cannot hear each other")
        Boolean tls,

        @JsonPropertyDescription(
                "Creates a NetworkPolicy that admits SWIM and Raft only from the cluster's own pods. It"
                        + " admits pods of every namespace to the agents' HTTP port, where reads need no token. All"
                        + " other ports stay open.")
        @Default("true")
        Boolean networkPolicy) {
    public SecuritySpec {
        gossipEncryption = gossipEncryption == null || gossipEncryption;
        tls = tls == null || tls;
        networkPolicy = networkPolicy == null || networkPolicy;
    }

    /** The defaults. */
    static final SecuritySpec UNSET = new SecuritySpec(null, null, null);
}
