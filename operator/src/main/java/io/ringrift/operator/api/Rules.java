package io.ringrift.operator.api;

/**
 * The rules that the API server itself checks, in its expression language (CEL), and what it answers. Every message is a
 * constant and every string and list they see has a maximum: the API server refuses rules that it estimates as too dear.
 */
final class Rules {
    static final String AGENT_TIME = "self.matches('" + Durations.AGENT_PATTERN
            + "') && duration(self) > duration('0s') && duration(self) <= duration('10m')";
    static final String AGENT_TIME_MESSAGE = "must be a time greater than 0 and at most 10m, such as 500ms, 5s or 2m";

    /** CEL's durations know no days, so a time with days is compared in seconds. */
    private static final String SECONDS =
            "(self.contains('d') ? double(self.substring(0, self.indexOf('d'))) * 86400.0 : 0.0)"
                    + " + (self.endsWith('d') ? 0.0"
                    + " : double(duration(self.substring(self.indexOf('d') + 1)).getSeconds()))";

    private static final String IF_DAYS = "self.matches('" + Durations.DAYS_PATTERN + "') ? ";
    private static final String ELSE_TIME = " : self.matches('" + Durations.ROLLOUT_PATTERN + "') && ";

    static final String SOAK = IF_DAYS + SECONDS + " <= 2592000.0" + ELSE_TIME + "duration(self) <= duration('720h')";
    static final String SOAK_MESSAGE = "soak must be a time of at most 720h (30d), such as 0s, 30m or 1d";
    static final String RETURN_WITHIN_MESSAGE =
            "returnWithin must be a time of at most 720h (30d), such as 0s, 12h or 7d";

    static final String FINISH_WITHIN = SOAK;
    static final String FINISH_WITHIN_MESSAGE =
            "finishWithin must be a time of at most 720h (30d), such as 90s, 30m or 12h";

    static final String KEEP = IF_DAYS + SECONDS + " >= 1.0 && " + SECONDS + " <= 31536000.0" + ELSE_TIME
            + "duration(self) >= duration('1s') && duration(self) <= duration('8760h')";

    static final String VERIFY = IF_DAYS + SECONDS + " <= 86400.0" + ELSE_TIME + "duration(self) <= duration('24h')";
    static final String VERIFY_MESSAGE = "verify must be a time of at most 24h, such as 0s, 30s or 5m";

    static final String PROGRESS_DEADLINE = IF_DAYS + SECONDS + " > 0.0 && " + SECONDS + " <= 86400.0" + ELSE_TIME
            + "duration(self) > duration('0s') && duration(self) <= duration('24h')";
    static final String PROGRESS_DEADLINE_MESSAGE =
            "progressDeadline must be a time greater than 0 and at most 24h, such as 10m";

    static final String HOOK_URL = "self.matches('" + HooksSpec.URL_PATTERN + "')";
    static final String HOOK_URL_MESSAGE =
            "must be a URL such as https://ci.example.com/gate, without a user name or fragment";

    static final String UNCHANGED = "self == oldSelf";

    static final String SWIM_TIMES =
            "duration(has(self.swim) && has(self.swim.suspicionTimeout) ? self.swim.suspicionTimeout"
                    + " : self.profile == 'fast' ? '2s' : self.profile == 'low-bandwidth' ? '5s' : '3s')"
                    + " < duration(has(self.swim) && has(self.swim.failureTimeout) ? self.swim.failureTimeout"
                    + " : self.profile == 'fast' ? '3s' : self.profile == 'low-bandwidth' ? '10s' : '5s')";
    static final String SWIM_TIMES_MESSAGE =
            "swim.suspicionTimeout must be less than swim.failureTimeout; unset values come from the"
                    + " profile (suspicion and failure: default 3s and 5s, fast 2s and 3s, low-bandwidth 5s and 10s)";

    static final String HTTP_TIMES = "duration(self.http.pollInterval) < duration(self.http.suspectAfter)"
            + " && duration(self.http.suspectAfter) < duration(self.http.failedAfter)";
    static final String HTTP_TIMES_MESSAGE =
            "http.pollInterval must be less than http.suspectAfter, which must be less than"
                    + " http.failedAfter; the defaults are 15s, 45s and 75s";

    static final String VERIFY_BEFORE_DEADLINE = "self.verify.contains('d') || self.progressDeadline.contains('d') ? "
            + "(self.verify.contains('d') ? double(self.verify.substring(0, self.verify.indexOf('d'))) * 86400.0 : 0.0)"
            + " + (self.verify.endsWith('d') ? 0.0"
            + " : double(duration(self.verify.substring(self.verify.indexOf('d') + 1)).getSeconds()))" + " < "
            + "(self.progressDeadline.contains('d') ? double(self.progressDeadline.substring(0, self.progressDeadline.indexOf('d'))) * 86400.0 : 0.0)"
            + " + (self.progressDeadline.endsWith('d') ? 0.0"
            + " : double(duration(self.progressDeadline.substring(self.progressDeadline.indexOf('d') + 1)).getSeconds()))"
            + " : duration(self.verify) < duration(self.progressDeadline)";
    static final String VERIFY_BEFORE_DEADLINE_MESSAGE =
            "verify must be less than progressDeadline; the defaults are 30s and 10m";

    static final String PORTS_DIFFER = "self.http != self.swim && self.http != self.raft && self.swim != self.raft";
    static final String PORTS_DIFFER_MESSAGE =
            "http, swim and raft must be three different ports; the defaults are 8770, 7947 and 4321";

    static final String VOTERS_AT_MOST_REPLICAS =
            "has(self.workloadRef) || !has(self.consensus.voters) || self.consensus.voters <= self.replicas"
                    + " || self.replicas == 0";
    static final String VOTERS_AT_MOST_REPLICAS_MESSAGE =
            "consensus.voters must be at most replicas: only members can vote";

    static final String VOTER_NAMES_COUNT =
            "!has(self.voters) || !has(self.voterNames) || self.voters == self.voterNames.size()";
    static final String VOTER_NAMES_COUNT_MESSAGE =
            "voters must be the number of voterNames if both are set; remove one of them";

    static final String RAFT_NEEDS_VOTERS = "!(self.stage >= 3 || (has(self.consensus.mode)"
            + " && self.consensus.mode != 'bully'))"
            + " || ((!has(self.consensus.voters) || self.consensus.voters > 0)"
            + " && (!has(self.consensus.voterNames) || self.consensus.voterNames.size() > 0))";
    static final String RAFT_NEEDS_VOTERS_MESSAGE =
            "stages 3 and 4 and the consensus modes raft and hybrid need voters: leave consensus.voters out for the"
                    + " default, or set an odd number";

    static final String LEADER_NEEDS_READINESS = "self.awaitReadiness || !has(self.consensus.leaderNeeds)"
            + " || self.consensus.leaderNeeds != 'ReadyWorkload'";
    static final String LEADER_NEEDS_READINESS_MESSAGE = "consensus.leaderNeeds cannot be ReadyWorkload with"
            + " awaitReadiness: false, because no standby would be ready to take over: use RunningWorkload";

    static final String TEMPLATE_OR_REFERENCE = "!(has(self.template) && has(self.workloadRef))";
    static final String TEMPLATE_OR_REFERENCE_MESSAGE = "set template or workloadRef, not both";

    static final String REFERENCE_WITHOUT_STORAGE = "!(has(self.storage) && has(self.workloadRef))";
    static final String REFERENCE_WITHOUT_STORAGE_MESSAGE =
            "set storage or workloadRef, not both: to use a volume of that StatefulSet, set workloadRef.stateVolume";

    static final String REFERENCE_WITHOUT_FINISH =
            "!(has(self.workloadRef) && has(self.work) && has(self.work.finishWithin))";
    static final String REFERENCE_WITHOUT_FINISH_MESSAGE =
            "set work.finishWithin or workloadRef, not both: the owner of that workload replaces and removes its pods";

    static final String REFERENCE_WITHOUT_STRATEGY = "!(has(self.workloadRef) && has(self.updateStrategy))";
    static final String REFERENCE_WITHOUT_STRATEGY_MESSAGE =
            "set updateStrategy or workloadRef, not both: that StatefulSet replaces its pods by its own updateStrategy";

    /** Follows a field's path in quotes. Only the operator knows whether anything rests on that field yet. */
    private static final String IS_CORRECTABLE =
            " in (has(oldSelf.status) && has(oldSelf.status.correctable) ? oldSelf.status.correctable : [])";

    static final String STORAGE_UNCHANGED = "!has(oldSelf.spec.storage)"
            + " || (!has(self.spec.storage) ? 'storage'" + IS_CORRECTABLE
            + " : ((has(self.spec.storage.storageClassName) ? self.spec.storage.storageClassName : '')"
            + " == (has(oldSelf.spec.storage.storageClassName) ? oldSelf.spec.storage.storageClassName : '')"
            + " || 'storage.storageClassName'" + IS_CORRECTABLE + ")"
            + " && (!quantity(string(self.spec.storage.size)).isLessThan(quantity(string(oldSelf.spec.storage.size)))"
            + " || 'storage.size'" + IS_CORRECTABLE + "))";
    static final String STORAGE_UNCHANGED_MESSAGE = "storage can neither shrink nor change its class nor be removed,"
            + " unless status.correctable lists it: keep it, or restore a backup into another cluster";

    static final String WORKLOAD_UNCHANGED = "has(self.spec.workloadRef) == has(oldSelf.spec.workloadRef)"
            + " && (!has(self.spec.workloadRef) || self.spec.workloadRef.name == oldSelf.spec.workloadRef.name"
            + " || 'workloadRef.name'" + IS_CORRECTABLE + ")";
    static final String WORKLOAD_UNCHANGED_MESSAGE =
            "workloadRef can neither be added nor changed nor removed, unless status.correctable lists its"
                    + " name because no workload got the agent: create another cluster";

    static final String STATE_VOLUME_UNCHANGED = "!has(oldSelf.spec.workloadRef) || !has(self.spec.workloadRef)"
            + " || !has(oldSelf.spec.workloadRef.stateVolume)"
            + " || (has(self.spec.workloadRef.stateVolume)"
            + " && self.spec.workloadRef.stateVolume == oldSelf.spec.workloadRef.stateVolume)"
            + " || !has(oldSelf.status) || !has(oldSelf.status.replicatedState)"
            + " || 'workloadRef.stateVolume'" + IS_CORRECTABLE;
    static final String STATE_VOLUME_UNCHANGED_MESSAGE = "stateVolume can neither be changed nor removed once it holds"
            + " the replicated state: keep it, or restore a backup into another cluster";

    static final String PORTS_UNCHANGED = "self.spec.ports == oldSelf.spec.ports || 'ports'" + IS_CORRECTABLE;
    static final String PORTS_UNCHANGED_MESSAGE =
            "ports cannot be changed, unless status.correctable lists them because no pod is ready:"
                    + " agents on other ports would not find each other; create another cluster";

    static final String NAME = "self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')";
    static final String NAME_MESSAGE =
            "metadata.name must begin with a letter and consist of lower-case letters, digits and hyphens: it becomes"
                    + " part of pod and service names";

    static final String VOTERS_ARE_MEMBERS = "!has(self.spec.consensus.voterNames)"
            + " || has(self.spec.workloadRef)"
            + " || self.spec.consensus.voterNames.all(voter, voter.startsWith(self.metadata.name + '-')"
            + " && voter.substring(self.metadata.name.size() + 1).matches('^(0|[1-9][0-9]{0,3})$')"
            + " && int(voter.substring(self.metadata.name.size() + 1))"
            + " < (self.spec.replicas == 0 ? 1000 : self.spec.replicas))";
    static final String VOTERS_ARE_MEMBERS_MESSAGE =
            "consensus.voterNames must be members: the resource's name, a hyphen and an ordinal below replicas"
                    + " (demo-0, demo-1 ...)";

    private Rules() {}
}
