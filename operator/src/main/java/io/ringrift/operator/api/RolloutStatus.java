package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import io.soabase.recordbuilder.core.RecordBuilder;
import java.util.List;

/**
 * The change of configuration that is under way, or the last one. Written before it is acted on: an operator that is killed
 * at any moment resumes from here.
 *
 * @param from the stage it started from
 * @param to the stage it leads to
 * @param step which of {@code spec.rollout.steps}, from 1, or of the two phases of a change of consensus; null outside a
 *     stepwise change
 * @param generation number of the newest configuration document; only ever rises
 * @param digest of the content that does not depend on the stage, by which a change of it is known
 * @param updated number of agents that run what they shall
 * @param since when the documents were last handed out anew, RFC 3339
 * @param message a sentence for humans
 * @param direction {@code Up}, {@code Down} or {@code Rollback} while a change of stage is under way; else null
 * @param baseGeneration what the agents run that are not switched yet; null outside a change of stage
 * @param started when the change of stage began
 * @param stepSince when its present step began, without the time it was held
 * @param passingSince since when every gate holds
 * @param failingSince since when a gate says no
 * @param reason why the cluster goes down
 * @param healthySince since when the stage that was reached is healthy; the soak counts from here
 * @param failedGeneration the resource's generation whose change of stage failed
 * @param failure why it failed
 * @param pausedSince since when the roll-out is held by annotation
 * @param voters who votes in Raft, as far as the agents were told; never null, empty: nobody was told yet
 * @param nextVoters who votes when the change of voters that is under way is over; never null, empty: none is
 * @param failedWish digest of what the resource said when it failed, without the number of members: it is tried again when that changes
 * @param unhealthySince since when the stage that was reached is not healthy, while the soak bears it
 * @param soakRestarted why the soak began anew; null: it did not
 * @param directive the text of the annotation {@code ringrift.io/rollout} that was acted on and stands there still
 * @param waitingFor the gates that do not hold, such as {@code OneLeader}; never null, empty: all do
 * @param passing never null
 * @param failing never null
 * @param settling null outside a change of stage
 * @param failedSince when the change first failed; null: it is not retried automatically
 * @param formerStages never null
 * @param soak null: nothing was counted
 * @param forecast null: no protocol runs in the shadow
 */
@RecordBuilder
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_EMPTY)
public record RolloutStatus(
        @JsonPropertyDescription("The stage before the change.")
        Integer from,

        @JsonPropertyDescription("The target stage of the change.")
        Integer to,

        @JsonPropertyDescription(
                "The current step of spec.rollout.steps, counted from 1. If consensus changes, 1 is prepare"
                        + " and 2 is commit.")
        Integer step,

        @JsonPropertyDescription("The number of the configuration that agents are given. It never decreases.")
        Long generation,

        @JsonPropertyDescription("Digest of the part of the configuration that does not depend on the stage.")
        String digest,

        @JsonPropertyDescription("The number of agents that run their assigned configuration.")
        Integer updated,

        @JsonPropertyDescription("When the last configuration was issued.")
        String since,

        @JsonPropertyDescription("The state of the roll-out, in a sentence.")
        String message,

        @JsonPropertyDescription("Up, Down or Rollback, while the stage changes.")
        String direction,

        @JsonPropertyDescription("The number of the configuration of agents that are not switched yet.")
        Long baseGeneration,

        @JsonPropertyDescription("When the change of stage started.")
        String started,

        @JsonPropertyDescription("When the current step started.")
        String stepSince,

        @JsonPropertyDescription("When all gates of the step started to pass.")
        String passingSince,

        @JsonPropertyDescription("When a gate of the step started to fail.")
        String failingSince,

        @JsonPropertyDescription("Why the stage is being lowered.")
        String reason,

        @JsonPropertyDescription("When the current stage became healthy. The soak counts from this time.")
        String healthySince,

        @JsonPropertyDescription("The generation of the resource whose change of stage failed.")
        Long failedGeneration,

        @JsonPropertyDescription("Why the change of stage failed.")
        String failure,

        @JsonPropertyDescription("When the annotation ringrift.io/rollout paused the roll-out.")
        String pausedSince,

        @JsonPropertyDescription("The Raft voters in the agents' configuration.")
        List<String> voters,

        @JsonPropertyDescription("The Raft voters after the current change of voters.")
        List<String> nextVoters,

        @JsonPropertyDescription(
                "Digest of the spec whose change of stage failed. The operator tries again when the digest"
                        + " changes.")
        String failedWish,

        @JsonPropertyDescription("When the current stage became unhealthy, while the soak still tolerates that.")
        String unhealthySince,

        @JsonPropertyDescription("Why the soak restarted.") String soakRestarted,

        @JsonPropertyDescription(
                "The value of the annotation ringrift.io/rollout that was already carried out and is still"
                        + " set. Each value acts once.")
        String directive,

        @JsonPropertyDescription("The gates that do not pass, such as OneLeader. The message says why.")
        List<String> waitingFor,

        @JsonPropertyDescription(
                "The gates that were checked and pass. It omits those that do not apply, or for which too few agents"
                        + " answer.")
        List<String> passing,

        @JsonPropertyDescription("The gates of waitingFor that fail. The others are still pending.")
        List<String> failing,

        @JsonPropertyDescription("True while the step is so young that its gates are not expected to pass yet.")
        Boolean settling,

        @JsonPropertyDescription("When the change of stage first failed. Unset if it is not retried automatically.")
        String failedSince,

        @JsonPropertyDescription("Higher stages that the cluster has left, and may return to without soaks.")
        List<FormerStage> formerStages,

        @JsonPropertyDescription("True while a retry waits for the pods of the edit that caused it.")
        Boolean awaitsPods,

        @JsonPropertyDescription(
                "The incidents and unhealthy time of the current soak. The condition Soaked summarizes them.")
        SoakStatus soak,

        @JsonPropertyDescription("What SWIM and Raft would have done, while they run in shadow mode.")
        ForecastStatus forecast)
        implements RolloutStatusBuilder.With {
    public RolloutStatus {
        voters = voters == null ? List.of() : List.copyOf(voters);
        nextVoters = nextVoters == null ? List.of() : List.copyOf(nextVoters);
        waitingFor = waitingFor == null ? List.of() : List.copyOf(waitingFor);
        passing = passing == null ? List.of() : List.copyOf(passing);
        failing = failing == null ? List.of() : List.copyOf(failing);
        formerStages = formerStages == null ? List.of() : List.copyOf(formerStages);
    }
}
