package command

import (
	"context"
	"slices"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/doctor"
	"ringrift.io/kubectl-ringrift/internal/kube"
	"ringrift.io/kubectl-ringrift/internal/show"
)

// stageEffects says what stops if the cluster goes from r's stage down to this one. It also works just after the change.
// It never fails, because a lower stage must not depend on it: what cannot be read is described without numbers.
func stageEffects(ctx context.Context, server *kube.Server, r *cluster.Resource, stage int) []doctor.Finding {
	seen := show.Snapshot{Resource: r, WorkUnknown: "no voter was asked"}
	if r.SuspendsAt(stage) {
		ctx, cancel := context.WithTimeout(ctx, 2*agentTimeout)
		defer cancel()
		seen.Pools, _ = server.PoolsOf(ctx, r.Name)
		pods, _ := server.Pods(ctx, r.Name)
		voters := slices.DeleteFunc(pods, func(pod cluster.Pod) bool { return !r.IsVoter(pod.Name) })
		if agent, err := server.Any(ctx, r, voters); err == nil {
			defer agent.Close()
			if readWork(ctx, agent, &seen) == nil || readSuspended(ctx, agent, &seen) == nil {
				seen.WorkUnknown = ""
			}
		}
	}
	return doctor.Effects(seen, stage)
}

// readWork asks who holds work, and how much waits.
func readWork(ctx context.Context, agent *kube.Agent, seen *show.Snapshot) error {
	var work struct {
		Nodes      []cluster.NodeWork
		Unfinished int
	}
	if err := agent.Read(ctx, "/members/work", &work); err != nil {
		return err
	}
	seen.Work, seen.Pending = work.Nodes, work.Unfinished
	for _, node := range work.Nodes {
		seen.Pending -= node.Held
	}
	var outside struct{ Workers []cluster.OutsideWorker }
	err := agent.Read(ctx, "/members/outside", &outside)
	seen.Outside = outside.Workers
	return err
}

// readSuspended asks a voter the same about a queue that is off.
func readSuspended(ctx context.Context, agent *kube.Agent, seen *show.Snapshot) error {
	var last struct {
		Nodes   []cluster.NodeWork
		Pending int
	}
	err := agent.Read(ctx, "/raft/suspended", &last)
	seen.Work, seen.Pending = last.Nodes, last.Pending
	return err
}
