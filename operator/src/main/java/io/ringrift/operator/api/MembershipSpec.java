package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.fabric8.generator.annotation.Default;
import io.soabase.recordbuilder.core.RecordBuilder;

/**
 * Who is alive, and how that is found out.
 *
 * @param mode null: the stage's
 * @param shadow never null
 * @param profile never null
 * @param swim never null; what is unset in it is the profile's
 * @param http never null
 */
@RecordBuilder
@JsonIgnoreProperties(ignoreUnknown = true)
public record MembershipSpec(
        @JsonPropertyDescription(
                "The failure detector: http, swim, or hybrid (SWIM with HTTP polling as fallback). If set, it"
                        + " overrides the stage at once, which is meant for emergencies.")
        MembershipMode mode,

        @JsonPropertyDescription("Runs SWIM beside HTTP polling for measurement only. SWIM then decides nothing.")
        @Default("false")
        Boolean shadow,

        @JsonPropertyDescription(
                "SWIM's failure timeout, suspicion timeout and ping interval: default (5s, 3s, 1s), fast (3s,"
                        + " 2s, 500ms) or low-bandwidth (10s, 5s, 2s). Values under swim override it.")
        @Default("default")
        SwimProfile profile,

        @JsonPropertyDescription("Individual SWIM settings that override the profile.")
        SwimSpec swim,

        @JsonPropertyDescription("The interval and timeouts of HTTP polling.")
        HttpSpec http)
        implements MembershipSpecBuilder.With {
    public MembershipSpec {
        shadow = shadow != null && shadow;
        profile = profile == null ? SwimProfile.DEFAULT : profile;
        swim = swim == null ? SwimSpec.UNSET : swim;
        http = http == null ? HttpSpec.UNSET : http;
    }

    /** What holds where a resource says nothing of membership. */
    static final MembershipSpec UNSET = new MembershipSpec(null, null, null, null, null);
}
