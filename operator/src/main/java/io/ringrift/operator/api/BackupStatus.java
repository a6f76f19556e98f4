package io.ringrift.operator.api;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonPropertyDescription;

/** What the backup and restore Jobs have done. It is there while they may exist. All but the claim may be null. */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BackupStatus(
        @JsonPropertyDescription("The claim that holds the backups.")
        String claimName,

        @JsonPropertyDescription("When a backup last succeeded.")
        String lastSuccess,

        @JsonPropertyDescription("When the last automatic restore ended.")
        String lastRestore,

        @JsonPropertyDescription("The backup that was restored, or a note that none existed.")
        String lastRestoreResult) {}
