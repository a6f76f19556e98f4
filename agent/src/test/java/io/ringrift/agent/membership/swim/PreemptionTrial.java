package io.ringrift.agent.membership.swim;

import static io.ringrift.agent.membership.swim.Simulation.MILLI;
import static io.ringrift.agent.membership.swim.Simulation.SECOND;

import io.ringrift.agent.membership.MemberState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Three members and a pool, of which a share loses its hosts within one second.
 *
 * @param median seconds from a host's loss until all three members hold it FAILED, when its work can be claimed again
 * @param membersIsolated whether one of the three took the silence for a fault of its own network
 */
record PreemptionTrial(double median, double longest, boolean membersIsolated) {
    private static final int MEMBERS = 3;

    /** Fails if a survivor is taken for dead anywhere. */
    static PreemptionTrial run(Simulation simulation, int poolSize, int percent) {
        simulation.thorough = false;
        List<SimNode> all = simulation.established(MEMBERS, poolSize);
        List<SimNode> members = all.subList(0, MEMBERS);
        List<SimNode> pool = new ArrayList<>(all.subList(MEMBERS, all.size()));
        Collections.shuffle(pool, simulation.random);
        simulation.runFor(2 * SECOND);
        simulation.invariants.watchTheInnocent();

        Map<SimNode, Long> lostAt = new HashMap<>();
        for (SimNode victim : pool.subList(0, poolSize * percent / 100)) {
            lostAt.put(victim, simulation.now() + simulation.random.nextLong(SECOND));
            simulation.invariants.excuse(victim, Long.MAX_VALUE);
            simulation.at(lostAt.get(victim), victim::crash);
        }
        List<Long> delays = new ArrayList<>();
        simulation.until("every preempted member is FAILED", 60 * SECOND, () -> {
            simulation.runFor(40 * MILLI);
            lostAt.entrySet().removeIf(lost -> {
                boolean known = members.stream().allMatch(member -> member.holds(lost.getKey()) == MemberState.FAILED);
                return known && delays.add(simulation.now() - lost.getValue());
            });
            return lostAt.isEmpty();
        });
        simulation.runFor(5 * SECOND);
        Collections.sort(delays);
        boolean isolated = members.stream().anyMatch(member -> member.notices.contains(new SwimEffect.Isolated(true)));
        return new PreemptionTrial(delays.get(delays.size() / 2) / 1e9, delays.getLast() / 1e9, isolated);
    }

    @Override
    public String toString() {
        return String.format(
                "FAILED at all members after %.2f s (median), %.2f s at most; no false death", median, longest);
    }
}
