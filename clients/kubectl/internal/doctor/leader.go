package doctor

import (
	"cmp"
	"slices"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

// leader reports a leader whose workload is down, because a program that runs only there then runs nowhere.
func (e *examination) leader() {
	name := e.resource.Status.Consensus.Leader
	at := slices.IndexFunc(e.Snapshot.Pods, func(p cluster.Pod) bool { return p.Name == name })
	if at < 0 {
		return
	}
	pod := e.Snapshot.Pods[at]
	if pod.Ending || !pod.AgentReady {
		return
	}
	program := e.leadProgram(name)
	asks := program == "asking" || program == "slow"
	words, needs := name+" leads, but its workload is not ready", "ReadyWorkload"
	switch {
	case pod.Ready && program == "silent":
		words, needs = name+" leads, but its program has stopped asking to lead", "RunningWorkload"
	case pod.Ready:
		return
	case pod.Trouble != "" && !asks:
		words, needs = name+" leads, but its "+pod.Trouble, "RunningWorkload"
	case e.resource.StandsBy(pod):
		return
	}
	do := "If your program runs only on the leader, set spec.consensus.leaderNeeds: " + needs + "."
	if set := cmp.Or(e.resource.Spec.Consensus.LeaderNeeds, "RunningWorkload"); set == needs || set == "ReadyWorkload" {
		do = "Leadership moves after 10 s, but only to a pod whose workload works; under Raft, to a voter. The Events show each attempt."
	}
	e.find(0, Warning, "leader", words, do)
}

// leadProgram is what a member's agent says of the program that asks it to lead.
func (e *examination) leadProgram(member string) string {
	for _, agent := range e.answered {
		if agent.Member == member {
			return agent.Status.Lead.Program
		}
	}
	return ""
}
