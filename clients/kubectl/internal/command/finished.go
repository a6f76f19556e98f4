package command

import (
	"context"
	"slices"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/kube"
)

// finishedWork asks the ready voters, the leader first. It is nil if none answers, which readWork reports.
func finishedWork(ctx context.Context, server *kube.Server, r *cluster.Resource, pods []cluster.Pod) *cluster.FinishedWork {
	ready := slices.DeleteFunc(slices.Clone(pods), func(pod cluster.Pod) bool {
		return !r.IsVoter(pod.Name) || !(pod.Ready || pod.AgentReady)
	})
	voters, _ := server.Ask(ctx, r, kube.Worth(r, ready), kube.Metrics)
	return cluster.FinishedWorkOf(voters)
}
