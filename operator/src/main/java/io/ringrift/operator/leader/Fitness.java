package io.ringrift.operator.leader;

import io.ringrift.operator.api.LeaderNeeds;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.LeadProgram;
import io.ringrift.operator.observation.PodObservation;
import java.util.Optional;

/**
 * Which pods have what a leader needs. A program that asks to lead counts alone, because the other containers of its
 * pod say nothing about it. The containers count where no program asks, or its agent cannot tell. Pure.
 */
final class Fitness {
    private final LeaderNeeds needs;
    private final ClusterObservation seen;
    private final boolean programsAsk;

    Fitness(LeaderNeeds needs, ClusterObservation seen) {
        this.needs = needs;
        this.seen = seen;
        // A slow program in another pod does not show that this pod's should have asked by now.
        this.programsAsk = seen.pods().values().stream().anyMatch(pod -> program(pod) == LeadProgram.ASKING);
    }

    /** Empty if the pod can lead. */
    Optional<Lack> lack(PodObservation pod) {
        if (needs == LeaderNeeds.AGENT) {
            return Optional.empty();
        }
        if (needs == LeaderNeeds.READY_WORKLOAD
                && !(pod.workload().running() && pod.workload().ready())) {
            return Optional.of(Lack.NOT_READY);
        }
        LeadProgram program = program(pod);
        if (program.asks()) {
            return Optional.empty();
        }
        if (program == LeadProgram.SILENT) {
            return Optional.of(Lack.STOPPED_ASKING);
        }
        if (!pod.workload().running()) {
            return Optional.of(Lack.NOT_RUNNING);
        }
        return program == LeadProgram.NONE && programsAsk ? Optional.of(Lack.NOT_ASKING) : Optional.empty();
    }

    boolean canLead(PodObservation pod) {
        return lack(pod).isEmpty();
    }

    /** While the leader's containers all run, running containers are no improvement. */
    boolean doesBetter(PodObservation pod, PodObservation leader) {
        boolean containersFail = !leader.workload().running() || lack(leader).equals(Optional.of(Lack.NOT_READY));
        return canLead(pod) && (asks(pod) || containersFail);
    }

    boolean asks(PodObservation pod) {
        return program(pod).asks();
    }

    /** Whether a restart of any container counts against the pod. */
    boolean restartsCount(PodObservation pod) {
        return needs == LeaderNeeds.READY_WORKLOAD || !asks(pod);
    }

    private LeadProgram program(PodObservation pod) {
        return seen.report(pod.name()).map(AgentReport::program).orElse(LeadProgram.UNCLEAR);
    }
}
