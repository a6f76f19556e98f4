package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Size;
import io.fabric8.generator.annotation.ValidationRule;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import java.util.Optional;

/** What becomes of the output of jobs. A component that is null is left to the agents' default. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record OutputSpec(
        @JsonPropertyDescription(
                "If false, output is neither stored nor added to errors, and what is stored is deleted. Default: true.")
        Boolean enabled,

        @JsonPropertyDescription("The maximum disk space for job output on each voter. 0 stores none. Default: 64Mi.")
        @Size(min = 1, max = 32) @ValidationRule(
                value = "isQuantity(string(self)) && !quantity(string(self)).isLessThan(quantity('0'))"
                        + " && !quantity(string(self)).isGreaterThan(quantity('1Ti'))",
                message = "size must be a quantity from 0 to 1Ti, such as 256Mi")
        String size) {
    private static final BigDecimal MAX_BYTES = BigDecimal.valueOf(1L << 40);

    /** Empty if the size is not set, or is not allowed. */
    public Optional<Long> sizeBytes() {
        try {
            return Optional.ofNullable(size)
                    .map(text -> Quantity.getAmountInBytes(new Quantity(text)))
                    .filter(bytes -> bytes.signum() >= 0 && bytes.compareTo(MAX_BYTES) <= 0)
                    .map(BigDecimal::longValue);
        } catch (IllegalArgumentException | ArithmeticException noQuantity) {
            return Optional.empty();
        }
    }
}
