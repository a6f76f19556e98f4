package command

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/kube"
	"ringrift.io/kubectl-ringrift/internal/show"
)

func (a *app) status() *cobra.Command {
	command := &cobra.Command{
		Use:   "status [NAME]",
		Short: "Show a cluster's stage, roll-out, leader, members and problems",
		Long: "Show a cluster's stage, roll-out, leader, members and problems.\n" +
			"If NAME is omitted and there are several clusters, print one line for each. Exit code 3 if there is a problem.",
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: a.completeClusters,
	}
	format := addOutput(command)
	watch := command.Flags().BoolP("watch", "w", false, "Watch for changes")
	command.RunE = func(command *cobra.Command, words []string) error {
		ctx := command.Context()
		name, err := clusterName(first(words))
		if err != nil {
			return err
		}
		server, err := a.flags.Connect()
		if err != nil {
			return err
		}
		if name == "" && !*watch {
			all, err := server.List(ctx, server.Namespace)
			if err != nil {
				return err
			}
			if len(all) > 1 {
				return a.overview(all, *format)
			}
			if len(all) == 1 {
				return a.shown(ctx, server, &all[0], *format)
			}
		}
		r, err := server.Find(ctx, name)
		if err != nil {
			return err
		}
		if *watch {
			return a.watch(ctx, server, r.Name, *format)
		}
		return a.shown(ctx, server, r, *format)
	}
	return command
}

func (a *app) shown(ctx context.Context, server *kube.Server, r *cluster.Resource, format output) error {
	seen, err := snapshot(ctx, server, r)
	if err != nil {
		return err
	}
	return a.showStatus(seen, format)
}

// overview has a line for each cluster.
func (a *app) overview(all []cluster.Resource, format output) error {
	var summaries []show.Summary
	for i := range all {
		summaries = append(summaries, show.Summarize(show.Snapshot{Resource: &all[i], Now: time.Now()}))
	}
	if format != "" {
		if err := a.json(summaries); err != nil {
			return err
		}
	} else {
		fmt.Fprint(a.out, show.Overview(summaries, a.screen()))
	}
	for _, summary := range summaries {
		if summary.Troubled() {
			return attention
		}
	}
	return nil
}

func (a *app) showStatus(seen show.Snapshot, format output) error {
	summary := show.Summarize(seen)
	if format != "" {
		if err := a.json(summary); err != nil {
			return err
		}
	} else {
		fmt.Fprint(a.out, show.Status(seen, a.screen()))
	}
	if summary.Troubled() {
		return attention
	}
	return nil
}

// agentTimeout bounds what status asks an agent: without a leader, a question about work would be held for long.
const agentTimeout = 3 * time.Second

// snapshot asks for the pods, and one of the agents for work, for the peers and for the names of members that are not alive.
// It does without the agent if that cannot be asked.
func snapshot(ctx context.Context, server *kube.Server, r *cluster.Resource) (show.Snapshot, error) {
	pods, err := server.Pods(ctx, r.Name)
	if err != nil {
		return show.Snapshot{}, err
	}
	pools, err := server.PoolsOf(ctx, r.Name)
	if err != nil {
		return show.Snapshot{}, err
	}
	seen := show.Snapshot{Resource: r, Pods: pods, Pools: pools, Now: time.Now()}
	troubled := r.Status.Membership.Suspected+r.Status.Membership.Failed > 0
	if !troubled && !r.HasQueue() {
		// Only the peers are wanted, which is not worth a long wait for an agent.
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, agentTimeout)
		defer cancel()
	}
	agent, err := server.Any(ctx, r, pods)
	if err == nil {
		defer agent.Close()
		ctx, cancel := context.WithTimeout(ctx, agentTimeout)
		defer cancel()
		if troubled {
			seen.States = states(ctx, agent)
		}
		seen.Peers = peers(ctx, agent)
		if r.HasQueue() {
			err = readWork(ctx, agent, &seen)
			seen.WaitingForRoom = waitingForRoom(ctx, agent)
			seen.Finished = finishedWork(ctx, server, r, pods)
		}
	}
	if err != nil && r.HasQueue() {
		seen.WorkUnknown = explainCordon(err).Error()
	}
	return seen, nil
}

// waitingForRoom is nil if the agent does not answer, which readWork reports.
func waitingForRoom(ctx context.Context, agent *kube.Agent) map[string]int {
	var stats cluster.WorkStats
	if agent.Read(ctx, "/work/stats?by=type&consistency=stale", &stats) != nil {
		return nil
	}
	return stats.WaitingForRoom()
}

// states is what an agent holds of the members; nil if it does not answer: the counts are in the resource.
func states(ctx context.Context, agent *kube.Agent) map[string]string {
	var list cluster.MemberList
	if agent.Read(ctx, "/members", &list) != nil {
		return nil
	}
	states := map[string]string{}
	for _, member := range list.Members {
		states[member.NodeID] = member.State
	}
	return states
}

// peers returns the names of the peers, and none if the agent does not answer.
func peers(ctx context.Context, agent *kube.Agent) map[string]bool {
	var list struct {
		Peers []cluster.Member `json:"peers"`
	}
	if agent.Read(ctx, "/peers", &list) != nil {
		return nil
	}
	names := map[string]bool{}
	for _, peer := range list.Peers {
		names[peer.NodeID] = true
	}
	return names
}

// Control characters that put a new picture in the place of the last one without a flicker.
const (
	clearScreen = "\x1b[2J"
	toTop       = "\x1b[H"
	clearLine   = "\x1b[K"
	clearBelow  = "\x1b[J"
)

// podsEvery is how often pods are looked at while the resource itself does not change.
const podsEvery = 3 * time.Second

// watch shows the cluster until it is interrupted. On a terminal every second, because times go on; elsewhere whenever something has changed.
func (a *app) watch(ctx context.Context, server *kube.Server, name string, format output) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	changes := make(chan *cluster.Resource)
	ended := make(chan error, 1)
	go func() {
		ended <- server.Follow(ctx, name, func(r *cluster.Resource) (bool, error) {
			select {
			case changes <- r:
				return false, nil
			case <-ctx.Done():
				return true, nil
			}
		})
	}()
	live := format == "" && a.screen().Width > 0
	if live {
		fmt.Fprint(a.out, clearScreen)
	}
	tick := time.NewTicker(time.Second)
	defer tick.Stop()
	var seen show.Snapshot
	var last string
	for {
		resource := seen.Resource
		select {
		case <-ctx.Done():
			return nil
		case err := <-ended:
			if ctx.Err() != nil {
				return nil // Interrupted, which is how one ends it.
			}
			return err
		case resource = <-changes:
		case <-tick.C:
		}
		if resource == nil {
			continue
		}
		if resource != seen.Resource || time.Since(seen.Now) > podsEvery {
			next, err := snapshot(ctx, server, resource)
			if ctx.Err() != nil {
				return nil
			}
			if err != nil {
				return err
			}
			seen = next
		}
		if live {
			now := seen
			now.Now = time.Now()
			fmt.Fprint(a.out, toTop+strings.ReplaceAll(show.Status(now, a.screen()), "\n", clearLine+"\n")+clearBelow)
			continue
		}
		// Without a terminal it is printed again when something has changed, and time alone is no change.
		if now := fmt.Sprintf("%+v", show.Summarize(seen)); now != last {
			last = now
			_ = a.showStatus(seen, format) // What wants attention is no reason to end.
		}
	}
}
