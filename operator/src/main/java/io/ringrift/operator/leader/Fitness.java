package io.ringrift.operator.leader;

import io.ringrift.operator.api.LeaderNeeds;
import io.ringrift.operator.observation.AgentReport;
import io.ringrift.operator.observation.ClusterObservation;
import io.ringrift.operator.observation.LeadProgram;
import io.ringrift.operator.observation.PodObservation;

/** Judges pods by their containers. The agents judge the programs, and no verdict here may undo theirs. Pure. */
final class Fitness {
    private final LeaderNeeds needs;
    private final ClusterObservation seen;

    Fitness(LeaderNeeds needs, ClusterObservation seen) {
        this.needs = needs;
        this.seen = seen;
    }

    boolean canLead(PodObservation pod) {
        return isExcused(pod) || containersWork(pod);
    }

    /** A program that fails excuses a leader's containers, but does not make their pod a better one. */
    boolean doesBetter(PodObservation pod, PodObservation leader) {
        boolean works = containersWork(pod) || (isExcused(pod) && program(pod) == LeadProgram.ASKING);
        return works && !program(pod).yieldsTo(program(leader)) && tasks(pod) >= tasks(leader);
    }

    /** Whether a container that is down or has restarted says nothing against the pod. */
    boolean isExcused(PodObservation pod) {
        return switch (needs) {
            case AGENT -> true;
            case RUNNING_WORKLOAD -> program(pod).excusesContainers();
            case READY_WORKLOAD -> false;
        };
    }

    LeadProgram program(PodObservation pod) {
        return seen.report(pod.name()).map(AgentReport::program).orElse(LeadProgram.NONE);
    }

    private int tasks(PodObservation pod) {
        return seen.report(pod.name()).map(AgentReport::leadTasks).orElse(0);
    }

    private boolean containersWork(PodObservation pod) {
        return pod.workload().running()
                && (needs != LeaderNeeds.READY_WORKLOAD || pod.workload().ready());
    }
}
