package io.ringrift.operator.rollout;

import io.ringrift.operator.model.Release;
import io.ringrift.operator.observation.AgentReport;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;

/** Compares the releases that agents report with the operator's. Pure. */
public final class AgentVersions {
    public static final String CONDITION = "AgentsCurrent";
    public static final String TOO_OLD = "TooOld";

    private final NavigableMap<Release, List<String>> members = new TreeMap<>();

    /** @param message whole sentences, with the way out */
    public record Skew(String reason, String message) {}

    public AgentVersions(Collection<AgentReport> reports) {
        reports.forEach(report -> report.release()
                .ifPresent(release -> members.computeIfAbsent(release, any -> new ArrayList<>())
                        .add(report.nodeId())));
    }

    /** The difference that matters most; empty if there is none. */
    public Optional<Skew> skew() {
        Optional<Release> newer = Optional.ofNullable(members.higherKey(Release.CURRENT));
        Optional<Release> older = oldest().filter(release -> release.compareTo(Release.CURRENT) < 0);
        return tooOld().map(clause -> new Skew(
                        TOO_OLD,
                        "The " + clause + ". Until it runs, the stage is not raised and the voters do not change."))
                .or(() -> newer.map(release -> differs("NewerAgents", release, "Upgrade the operator")))
                .or(() -> older.map(release ->
                        differs("OlderAgents", release, "Set spec.agent.image to the agent of " + Release.CURRENT)));
    }

    /** Names the agents that this operator does not support, and their next image. The text follows the word "the". */
    public Optional<String> tooOld() {
        return oldest().filter(release -> release.isTooOldFor(Release.CURRENT))
                .map(release -> whoRuns(release) + ", which is more than one release behind the operator's "
                        + Release.CURRENT + ". Set spec.agent.image to the agent of " + release.next() + " first");
    }

    private Optional<Release> oldest() {
        return members.keySet().stream().findFirst();
    }

    private Skew differs(String reason, Release release, String wayOut) {
        return new Skew(
                reason, "The " + whoRuns(release) + ", and the operator runs " + Release.CURRENT + ". " + wayOut + ".");
    }

    private String whoRuns(Release release) {
        List<String> names = members.get(release).stream().sorted().toList();
        return "agents of " + UnreachableMembers.names(names) + " run " + release;
    }
}
