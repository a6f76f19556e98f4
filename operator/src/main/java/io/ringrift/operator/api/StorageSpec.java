package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Required;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;

/**
 * The volume that every agent claims for Raft's log.
 *
 * @param size a quantity, for example {@code 4Gi}
 * @param storageClassName null: the cluster's default class
 */
@JsonIgnoreProperties(ignoreUnknown = true)
public record StorageSpec(
        @JsonPropertyDescription(
                "Size of each agent's volume, for example 4Gi. It can grow if the storage class allows it.")
        @Required
        @Size(min = 1, max = 32) @ValidationRule(
                value = "isQuantity(string(self)) && quantity(string(self)).isGreaterThan(quantity('0'))",
                message = "size must be a quantity greater than 0, such as 4Gi")
        String size,

        @JsonPropertyDescription("Storage class of the volumes. Default: the default class of Kubernetes.")
        @Size(min = 1, max = 253) String storageClassName) {}
