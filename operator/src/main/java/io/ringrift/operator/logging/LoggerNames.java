package io.ringrift.operator.logging;

/**
 * The names of loggers whose classes have moved since a release. Users filter their logs by these names, so they do not
 * follow the packages. A new logger takes the name of its class.
 */
public final class LoggerNames {
    public static final String ANSWER_CACHE = "io.ringrift.operator.apply.Answers";
    public static final String API_ERROR_LOG = "io.ringrift.operator.Troubles";
    public static final String BUDGET_GUARD = "io.ringrift.operator.apply.BudgetGuard";
    public static final String BUDGET_GUARDS = "io.ringrift.operator.BudgetGuards";
    public static final String CLAIMS = "io.ringrift.operator.apply.Claims";
    public static final String CLUSTER_SYNC = "io.ringrift.operator.observe.ClusterSync";
    public static final String FORMER_CLUSTERS = "io.ringrift.operator.FormerClusters";
    public static final String LEADERSHIP = "io.ringrift.operator.Leadership";
    public static final String LEADER_DRAINER = "io.ringrift.operator.apply.LeaderDrainer";
    public static final String SHUTDOWN_HANDOVER = "io.ringrift.operator.Succession";
    public static final String VOTER_MOVES = "io.ringrift.operator.apply.VoterMoves";
    public static final String WATCHED_NAMESPACES = "io.ringrift.operator.WatchedNamespaces";
    public static final String WORKLOAD_RELEASES = "io.ringrift.operator.WorkloadReleases";

    private LoggerNames() {}
}
