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
	if pod.Ready || pod.Ending || !pod.AgentReady {
		return
	}
	words, needs := name+" leads, but its workload is not ready", "ReadyWorkload"
	if pod.Trouble != "" {
		words, needs = name+" leads, but its "+pod.Trouble, "RunningWorkload"
	} else if e.resource.StandsBy(pod) {
		return
	}
	do := "If your program runs only on the leader, set spec.consensus.leaderNeeds: " + needs + "."
	if set := cmp.Or(e.resource.Spec.Consensus.LeaderNeeds, "RunningWorkload"); set == needs || set == "ReadyWorkload" {
		do = "Leadership moves after 10 s, but only to a pod whose workload works; under Raft, to a voter. The Events show each attempt."
	}
	e.find(0, Warning, "leader", words, do)
}
