package io.ringrift.operator.status;

import io.ringrift.operator.observation.AgentReply;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.CpuShortage;
import io.ringrift.operator.observation.PodObservation;
import io.ringrift.operator.rollout.UnreachableMembers;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Says which agents are short of CPU, and what to set.
 *
 * @param lasting a start does not explain it any more
 */
record CpuAdvice(String sentence, boolean lasting) {
    static final String REASON = "ShortOfCpu";

    private static final long ENOUGH_MILLICORES = 250;

    /** Empty if no agent is known to be short of CPU. */
    static Optional<CpuAdvice> of(ClusterObservation seen, Instant now) {
        Map<String, CpuShortage> shortages = new LinkedHashMap<>();
        seen.members().forEach(member -> shortage(seen, member, now).ifPresent(known -> shortages.put(member, known)));
        if (shortages.isEmpty()) {
            return Optional.empty();
        }
        long limit = shortages.values().stream()
                .mapToLong(CpuShortage::limitMillicores)
                .min()
                .orElseThrow();
        String names = UnreachableMembers.names(List.copyOf(shortages.keySet()));
        return Optional.of(new CpuAdvice(
                (shortages.size() == 1 ? "The agent of " + names + " is" : "The agents of " + names + " are")
                        + " short of CPU under a limit of " + limit + "m. Set spec.agent.resources.limits.cpu to "
                        + Math.max(ENOUGH_MILLICORES, 2 * limit) + "m or more, or remove the limit.",
                shortages.values().stream().anyMatch(CpuShortage::lasting)));
    }

    private static Optional<CpuShortage> shortage(ClusterObservation seen, String member, Instant now) {
        AgentReply reply = seen.replies().get(member);
        if (reply instanceof AgentReply.Reported reported) {
            return reported.report().cpuShortage();
        }
        boolean timedOut = reply instanceof AgentReply.Silent silent && silent.timedOut();
        return Optional.ofNullable(seen.pods().get(member))
                .filter(pod -> !pod.leaving() && pod.trouble().isEmpty())
                .flatMap(PodObservation::limitedAgent)
                .flatMap(agent -> agent.shortage(timedOut, now));
    }
}
