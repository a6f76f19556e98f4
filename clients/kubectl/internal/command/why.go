package command

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/kube"
	"ringrift.io/kubectl-ringrift/internal/problem"
	"ringrift.io/kubectl-ringrift/internal/show"
)

func (a *app) why() *cobra.Command {
	command := &cobra.Command{
		Use:               "why MEMBER",
		Short:             "Explain a member's health and why it is not the leader",
		Long:              "Explain a member's health and why it is not the leader, based on the resource, the agents, the pod and its Events.",
		Example:           "  kubectl ringrift why demo-3",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: a.completeMembers,
	}
	format := addOutput(command)
	command.RunE = func(command *cobra.Command, words []string) error {
		ctx := command.Context()
		server, err := a.flags.Connect()
		if err != nil {
			return err
		}
		member := memberName(words[0])
		r, pods, err := clusterOf(ctx, server, member)
		if err != nil {
			return err
		}
		inquiry, err := inquire(ctx, server, r, pods, member)
		if err != nil {
			return err
		}
		if *format != "" {
			return a.json(show.Explain(inquiry))
		}
		fmt.Fprint(a.out, show.Why(inquiry, a.screen()))
		return nil
	}
	return command
}

// memberName takes pod/demo-0 for demo-0, as kubectl prints it with -o name.
func memberName(word string) string {
	return strings.TrimPrefix(strings.TrimPrefix(word, "pods/"), "pod/")
}

// clusterOf returns the cluster that a member belongs to, and its pods. They include the member if it is in a pool.
func clusterOf(ctx context.Context, server *kube.Server, member string) (*cluster.Resource, []cluster.Pod, error) {
	pod, err := server.PoolPod(ctx, member)
	if err != nil {
		return nil, nil, err
	}
	if pod == nil {
		return clusterOfOwnMember(ctx, server, member)
	}
	r, err := server.Find(ctx, pod.Cluster)
	if err != nil {
		return nil, nil, err
	}
	pods, err := server.Pods(ctx, r.Name)
	return r, append(pods, *pod), err
}

// clusterOfOwnMember also finds a member that has no pod now.
func clusterOfOwnMember(ctx context.Context, server *kube.Server, member string) (*cluster.Resource, []cluster.Pod, error) {
	var pods []cluster.Pod
	var podsError error
	var group sync.WaitGroup
	group.Go(func() { pods, podsError = server.Pods(ctx, "") })
	all, err := server.List(ctx, server.Namespace)
	group.Wait()
	if err != nil {
		return nil, nil, err
	}
	if len(all) == 0 {
		_, err := server.Find(ctx, "")
		return nil, nil, err
	}
	if podsError != nil {
		return nil, nil, podsError
	}
	var members []string
	for i := range all {
		var own []cluster.Pod
		var names []string
		for _, pod := range pods {
			if pod.Cluster == all[i].Name {
				own = append(own, pod)
				names = append(names, pod.Name)
			}
		}
		for _, name := range all[i].Members(names) {
			if name == member {
				return &all[i], own, nil
			}
			members = append(members, name)
		}
	}
	const most = 10
	if len(members) > most {
		members = append(members[:most], fmt.Sprintf("and %d more", len(members)-most))
	}
	return nil, nil, problem.New(problem.NotFound, "No RingRiftCluster in namespace %s has a member %q. Members are: %s.", server.Namespace, member, strings.Join(members, ", "))
}

func inquire(ctx context.Context, server *kube.Server, r *cluster.Resource, pods []cluster.Pod, member string) (show.Inquiry, error) {
	inquiry := show.Inquiry{Resource: r, Member: member}
	for i := range pods {
		if pods[i].Name == member {
			inquiry.Pod = &pods[i]
		}
	}
	var group sync.WaitGroup
	var eventsError error
	group.Go(func() { inquiry.Events, eventsError = eventsOf(ctx, server, member) })
	// The member itself is asked as well, wherever it stands in the order.
	asked := kube.Worth(r, pods)
	if inquiry.Pod != nil && inquiry.Pod.Node != "" && !slices.Contains(asked, member) {
		asked = append(asked, member)
	}
	// One that is in question is often dead: nobody should wait long for it.
	soon, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	answers, err := server.Ask(soon, r, asked, kube.Views(member))
	group.Wait()
	if err = errors.Join(err, eventsError); err != nil {
		return inquiry, firstOf(err)
	}
	inquiry.Answers = answers
	inquiry.Now = time.Now()
	return inquiry, nil
}

// firstOf is the first problem of several: one is enough to act on.
func firstOf(err error) error {
	if known, ok := errors.AsType[*problem.Problem](err); ok {
		return known
	}
	return err
}

func eventsOf(ctx context.Context, server *kube.Server, pod string) ([]show.Event, error) {
	events, err := server.EventsOf(ctx, pod)
	var told []show.Event
	for i := range events {
		told = append(told, show.Event{
			At: kube.EventTime(&events[i]), Warning: events[i].Type == "Warning", Reason: events[i].Reason, Message: events[i].Message,
		})
	}
	return told, err
}
