package command

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/kube"
	"ringrift.io/kubectl-ringrift/internal/problem"
	"ringrift.io/kubectl-ringrift/internal/tokens"
)

const (
	tokenTimeout = 15 * time.Second
	tokenPoll    = 250 * time.Millisecond
)

// awaitTokens waits until the ready agents of the members and pools have the stored tokens. Of many it asks a sample.
func (a *app) awaitTokens(ctx context.Context, server *kube.Server, r *cluster.Resource) error {
	members, err := server.Pods(ctx, r.Name)
	inPools, poolsError := server.PoolPodsOf(ctx, r.Name)
	behind := slices.Concat(readyAgents(r, members), readyAgents(r, inPools))
	err = errors.Join(err, poolsError)
	for end := time.Now().Add(tokenTimeout); err == nil && len(behind) > 0; {
		if time.Now().After(end) {
			return fmt.Errorf("after %s, these agents have not confirmed the change: %s. The operator must run, and accept the resource's spec; see %s",
				tokenTimeout, strings.Join(behind, ", "), r.Command("status"))
		}
		time.Sleep(tokenPoll)
		behind, err = a.agentsBehind(ctx, server, r, behind)
	}
	var known *problem.Problem
	if errors.As(err, &known) && known.Code == problem.Forbidden {
		a.note("The agents should apply the change within 10 s. Could not verify this: %s", known.Words)
		return nil
	}
	return err
}

func readyAgents(r *cluster.Resource, pods []cluster.Pod) []string {
	return kube.Worth(r, slices.DeleteFunc(pods, func(pod cluster.Pod) bool { return !pod.Ready && !pod.AgentReady }))
}

// agentsBehind reads the Secret again, because somebody else may change it at the same time.
func (a *app) agentsBehind(ctx context.Context, server *kube.Server, r *cluster.Resource, pods []string) ([]string, error) {
	stored, err := server.Tokens(ctx, r)
	if err != nil {
		return nil, err
	}
	agents, err := server.Ask(ctx, r, pods, func(context.Context, *kube.Agent, *cluster.Agent) error { return nil })
	wanted := tokens.Digest(tokens.Decode(stored))
	var behind []string
	for _, agent := range agents {
		if agent.Status.LimitedTokensDigest != wanted {
			behind = append(behind, agent.Member)
		}
	}
	return behind, err
}
