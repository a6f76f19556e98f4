package command

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/kube"
	"ringrift.io/kubectl-ringrift/internal/problem"
	"ringrift.io/kubectl-ringrift/internal/show"
)

const (
	longestCordon = 30 * 24 * time.Hour
	// cordonTimeout is longer than an agent holds a request while it has no leader.
	cordonTimeout = 20 * time.Second
	idlePoll      = time.Second
)

// requester sends requests to one agent.
type requester interface {
	Do(ctx context.Context, method, path string, body io.Reader) (io.ReadCloser, error)
}

type cordonRequest struct {
	Owner      string `json:"owner"`
	Reason     string `json:"reason,omitempty"`
	TTLSeconds int64  `json:"ttl_seconds,omitempty"`
	IfIdle     bool   `json:"if_idle,omitempty"`
}

func (a *app) cordon() *cobra.Command {
	command := &cobra.Command{
		Use:   "cordon MEMBER",
		Short: "Stop assigning new work to a member",
		Long: "Stop assigning new work to a member or a pool's pod, until it is uncordoned or its pod is deleted.\n" +
			"Running work continues.",
		Example: `  kubectl ringrift cordon demo-3 --reason "bad GPU"
  kubectl ringrift cordon demo-3 --wait --timeout=2h && kubectl delete pod demo-3`,
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: a.completeMembers,
	}
	var request cordonRequest
	command.Flags().StringVar(&request.Reason, "reason", "", "The reason for the cordon, shown by status")
	command.Flags().BoolVar(&request.IfIdle, "if-idle", false, "Cordon only if the member holds no work; otherwise exit with code 3")
	lasts := command.Flags().Duration("for", 0, "Remove the cordon after this duration, such as 2h")
	wait := command.Flags().Bool("wait", false, "Wait until the member holds no work")
	timeout := command.Flags().Duration("timeout", 0, "Timeout for --wait, such as 30m; 0 means no timeout")
	command.RunE = func(command *cobra.Command, words []string) error {
		if command.Flags().Changed("for") && (*lasts < time.Second || *lasts > longestCordon) {
			return problem.New(problem.Usage, "--for is %s: must be 1s to 720h. Omit it for a cordon that does not expire.", *lasts)
		}
		request.TTLSeconds = int64(*lasts / time.Second)
		ctx := command.Context()
		return a.withPod(ctx, words[0], func(server *kube.Server, r *cluster.Resource, pod cluster.Pod, agent requester) error {
			// By the UID the operator knows the cordon of a former pod that had the same name.
			request.Owner = "kubectl/" + pod.UID
			work, err := a.setCordon(ctx, agent, pod.Name, request)
			if err != nil || !*wait {
				return err
			}
			return a.awaitIdle(ctx, pod.Name, work, *timeout, func(ctx context.Context) (show.Work, error) {
				// Any agent will do, because the first one's pod may be replaced during a long wait.
				agent, err := anyAgent(ctx, server, r)
				if err != nil {
					return show.Work{}, err
				}
				defer agent.Close()
				return callCordon(ctx, agent, http.MethodGet, cordonPath(pod.Name), nil)
			})
		})
	}
	return command
}

func (a *app) uncordon() *cobra.Command {
	return &cobra.Command{
		Use:   "uncordon MEMBER",
		Short: "Allow a member to receive work again",
		Long: "Allow a member to receive work again.\n" +
			"A cordon that the operator set before replacing the pod is not removed (exit code 3).",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: a.completeMembers,
		RunE: func(command *cobra.Command, words []string) error {
			ctx := command.Context()
			return a.withPod(ctx, words[0], func(_ *kube.Server, _ *cluster.Resource, pod cluster.Pod, agent requester) error {
				return a.removeCordons(ctx, agent, pod.Name)
			})
		},
	}
}

// withPod finds a member's pod, and an agent of its cluster that takes changes.
func (a *app) withPod(ctx context.Context, word string, run func(*kube.Server, *cluster.Resource, cluster.Pod, requester) error) error {
	server, err := a.flags.Connect()
	if err != nil {
		return err
	}
	r, pod, err := findPod(ctx, server, memberName(word))
	if err != nil {
		return err
	}
	agent, err := authorized(ctx, server, r)
	if err != nil {
		return failed(err)
	}
	defer agent.Close()
	return failed(run(server, r, *pod, agent))
}

// findPod returns a pod of a cluster or of one of its pools, and that cluster.
func findPod(ctx context.Context, server *kube.Server, name string) (*cluster.Resource, *cluster.Pod, error) {
	r, pods, err := clusterOf(ctx, server, name)
	if err != nil {
		return nil, nil, err
	}
	at := slices.IndexFunc(pods, func(pod cluster.Pod) bool { return pod.Name == name })
	if at < 0 {
		return nil, nil, problem.New(problem.NotFound, "%s has no pod, and cordons apply to pods. Try again when the pod exists.", name)
	}
	return r, &pods[at], nil
}

func (a *app) setCordon(ctx context.Context, agent requester, member string, request cordonRequest) (show.Work, error) {
	body, err := json.Marshal(request)
	if err != nil {
		return show.Work{}, err
	}
	work, err := callCordon(ctx, agent, http.MethodPost, cordonPath(member), bytes.NewReader(body))
	if err == nil {
		a.say("%s is cordoned, and %s.", member, work.Holding(time.Now()))
	}
	return work, err
}

func (a *app) removeCordons(ctx context.Context, agent requester, member string) error {
	work, err := callCordon(ctx, agent, http.MethodGet, cordonPath(member), nil)
	for _, cordon := range work.Cordons {
		if err == nil && !cordon.IsOperators() {
			work, err = callCordon(ctx, agent, http.MethodDelete, cordonPath(member)+"?owner="+url.QueryEscape(cordon.Owner), nil)
		}
	}
	if err != nil {
		return err
	}
	if work.Cordoned {
		return problem.New(problem.Attention, "%s is still %s. The operator's cordon ends when the pod has been replaced, or no longer needs to be.",
			member, work.CordonedBy())
	}
	a.say("%s is not cordoned.", member)
	return nil
}

// awaitIdle goes on through failed reads, because a wait of hours outlasts elections and restarts.
func (a *app) awaitIdle(ctx context.Context, member string, work show.Work, timeout time.Duration, read func(context.Context) (show.Work, error)) error {
	if timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, timeout)
		defer cancel()
	}
	failing := false
	for work.Held > 0 {
		select {
		case <-ctx.Done():
			code := problem.Failed
			if errors.Is(ctx.Err(), context.DeadlineExceeded) {
				code = problem.TimedOut
			}
			return problem.New(code, "Stopped waiting: %s still %s. It stays cordoned.", member, work.Holding(time.Now()))
		case <-time.After(idlePoll):
		}
		next, err := read(ctx)
		if err != nil && !failing && ctx.Err() == nil {
			a.note("%v Trying again.", err)
		}
		if failing = err != nil; failing {
			continue
		}
		if work = next; !work.Cordoned {
			return problem.New(problem.Failed, "The cordon of %s has ended, so it can get work again. It %s.", member, work.Holding(time.Now()))
		}
		if work.Held == 0 {
			a.say("%s holds no work.", member)
		}
	}
	return nil
}

func cordonPath(member string) string { return "/members/" + url.PathEscape(member) + "/cordon" }

func callCordon(ctx context.Context, agent requester, method, path string, body io.Reader) (show.Work, error) {
	ctx, cancel := context.WithTimeout(ctx, cordonTimeout)
	defer cancel()
	answer, err := agent.Do(ctx, method, path, body)
	if err != nil {
		return show.Work{}, explainCordon(err)
	}
	defer answer.Close()
	var node cluster.NodeWork
	if err := json.NewDecoder(answer).Decode(&node); err != nil {
		return show.Work{}, problem.New(problem.Failed, "Cannot parse the agent's response to %s: %v", path, err)
	}
	return show.WorkOf(node), nil
}

// explainCordon adds a way out to an agent's refusal.
func explainCordon(err error) error {
	var refused *cluster.AgentError
	switch {
	case !errors.As(err, &refused):
		return err
	case refused.Code == "RAFT_DISABLED":
		return problem.New(problem.Failed, "Work and cordons need stage 3 or 4, and spec.consensus.mode must not be bully. The command status shows both.")
	case refused.Code == "WRONG_STATE":
		return problem.New(problem.Attention, "%s Nothing was changed.", refused.Words)
	default:
		return problem.New(problem.Failed, "The agent rejected the request (%s): %s", refused.Code, refused.Words)
	}
}
