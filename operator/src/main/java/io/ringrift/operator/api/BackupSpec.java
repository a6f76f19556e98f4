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

/**
 * Scheduled backups of the replicated state.
 *
 * @param timeZone null: that of Kubernetes' controller manager
 * @param keep never null
 * @param restore never null
 */
@JsonIgnoreProperties(ignoreUnknown = true)
@JsonInclude(JsonInclude.Include.NON_NULL)
public record BackupSpec(
        @JsonPropertyDescription("When to back up, in cron's five fields: minute, hour, day, month, day of the week.")
        @Required
        @Size(max = 128) @ValidationRule(
                value = "self.matches('" + BackupSpec.SCHEDULE_PATTERN + "')",
                message = "schedule must have " + BackupSpec.SCHEDULE_ALLOWED)
        String schedule,

        @JsonPropertyDescription(
                "The schedule's time zone, such as Europe/Berlin. Default: that of Kubernetes, usually UTC.")
        @Size(min = 1, max = 64) String timeZone,

        @JsonPropertyDescription("How many backups to keep. Those of a lost Raft group stay until they are restored.")
        @Min(1) @Max(BackupSpec.MAX_KEEP) @Default("7")
        Integer keep,

        @JsonPropertyDescription("Your PersistentVolumeClaim for the backups, in this namespace.")
        @Required
        @Size(max = 253) @Pattern("^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$") String claimName,

        @JsonPropertyDescription("IfEmpty: a new cluster, or one that has lost all disks, restores the newest valid"
                + " backup before it serves keys, work or locks. Never: it starts empty.")
        @Default("Never")
        RestorePolicy restore) {
    public static final String SCHEDULE_PATTERN = "^[-0-9A-Za-z*?,/]+( +[-0-9A-Za-z*?,/]+){4}$";
    public static final String SCHEDULE_ALLOWED =
            "five fields (minute, hour, day, month, day of the week) and no seconds, such as 0 3 * * *";
    public static final int MAX_KEEP = 10_000;

    public BackupSpec {
        keep = keep == null ? 7 : keep;
        restore = restore == null ? RestorePolicy.NEVER : restore;
    }
}
