package command

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/spf13/cobra"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/doctor"
	"ringrift.io/kubectl-ringrift/internal/kube"
	"ringrift.io/kubectl-ringrift/internal/problem"
	"ringrift.io/kubectl-ringrift/internal/show"
)

func (a *app) doctor() *cobra.Command {
	var format *output
	var shadow bool
	command := a.clusterCommand("doctor", "Check a cluster for problems and stage blockers",
		`Check a cluster for problems and stage blockers: the operator, ports, clocks, disks, voter placement, memory and agent versions.
Exit code 3 if something blocks spec.stage. To check another stage, run: kubectl ringrift stage NAME STAGE --dry-run

The SWIM and Raft ports can only be tested while those protocols run. At lower stages, --shadow runs them
in shadow mode for a minute (spec.membership.shadow, spec.consensus.shadow), and then turns them off.`,
		func(ctx context.Context, server *kube.Server, r *cluster.Resource) error {
			if !shadow || r.IsScaledToZero() {
				return a.examine(ctx, server, r, r.Spec.Stage, *format)
			}
			return a.inShadow(ctx, server, r, func(r *cluster.Resource) error {
				return a.examine(ctx, server, r, r.Spec.Stage, *format)
			})
		})
	format = addOutput(command)
	command.Flags().BoolVar(&shadow, "shadow", false, "Run SWIM and Raft in shadow mode for a minute to test connectivity")
	return command
}

// facts asks for everything that there is to judge.
func facts(ctx context.Context, server *kube.Server, r *cluster.Resource, stage int) (doctor.Facts, error) {
	pods, err := server.Pods(ctx, r.Name)
	if err != nil {
		return doctor.Facts{}, err
	}
	pools, err := server.PoolsOf(ctx, r.Name)
	if err != nil {
		return doctor.Facts{}, err
	}
	facts := doctor.Facts{Snapshot: show.Snapshot{Resource: r, Pods: pods, Pools: pools, Now: time.Now()}, Stage: stage}
	var nodes []corev1.Node
	var nodesError error
	var group sync.WaitGroup
	group.Go(func() { nodes, nodesError = server.Nodes(ctx) })
	group.Go(func() { facts.Operator = findOperator(ctx, server) })
	group.Go(func() { facts.Budgets = findBudgets(ctx, server) })
	facts.Agents, err = server.Ask(ctx, r, kube.Worth(r, pods), kube.Health)
	group.Wait()
	if err != nil {
		return facts, err
	}
	var known *problem.Problem
	switch {
	case errors.As(nodesError, &known) && known.Code == problem.Forbidden:
		facts.NodesHidden = known.Words
	case nodesError != nil:
		return facts, nodesError
	}
	facts.Nodes = map[string]doctor.Node{}
	for i := range nodes {
		facts.Nodes[nodes[i].Name] = describeNode(&nodes[i])
	}
	return facts, nil
}

func findOperator(ctx context.Context, server *kube.Server) *doctor.Operator {
	var found doctor.Operator
	var pods corev1.PodList
	list, err := server.OperatorPods(ctx)
	if err = errors.Join(err, kube.Decode(list, &pods)); err != nil {
		found.Hidden = err.Error()
	}
	// During an upgrade, the newest pod has the image that will stay.
	slices.SortStableFunc(pods.Items, func(a, b corev1.Pod) int { return b.CreationTimestamp.Compare(a.CreationTimestamp.Time) })
	for _, pod := range pods.Items {
		if !server.IsWatchedBy(&pod) {
			continue
		}
		found.Pods = append(found.Pods, pod.Namespace+"/"+pod.Name)
		found.LacksImage = found.LacksImage || slices.ContainsFunc(pod.Status.ContainerStatuses, func(container corev1.ContainerStatus) bool {
			return container.State.Waiting != nil && container.State.Waiting.Reason == "ErrImageNeverPull"
		})
		if !found.Works && server.IsActive(ctx, &pod) {
			found.Works, found.AgentImage = true, kube.DefaultAgentImage(&pod)
		}
	}
	return &found
}

func findBudgets(ctx context.Context, server *kube.Server) *doctor.Budgets {
	var budgets policyv1.PodDisruptionBudgetList
	list, err := server.Objects(ctx, kube.Budgets, server.Namespace, "")
	if err == nil {
		err = kube.Decode(list, &budgets)
	}
	if err != nil {
		return &doctor.Budgets{Hidden: err.Error()}
	}
	return &doctor.Budgets{Items: budgets.Items}
}

func describeNode(node *corev1.Node) doctor.Node {
	described := doctor.Node{Zone: node.Labels[corev1.LabelTopologyZone]}
	for _, condition := range node.Status.Conditions {
		switch condition.Type {
		case corev1.NodeReady:
			if condition.Status != corev1.ConditionTrue {
				described.Trouble = append(described.Trouble, doctor.NotReady)
			}
		case corev1.NodeMemoryPressure, corev1.NodeDiskPressure, corev1.NodePIDPressure:
			if condition.Status == corev1.ConditionTrue {
				described.Trouble = append(described.Trouble, string(condition.Type))
			}
		}
	}
	return described
}

// How long SWIM and Raft run in the shadow. Every agent pings two members a second, chosen at random, and needs three tries to say that one answers over
// TCP alone.
const (
	shadowStart = time.Minute
	shadowLeast = 20 * time.Second
	shadowEach  = 4 * time.Second
	shadowMost  = 90 * time.Second
)

// inShadow has the agents run SWIM and Raft while something is looked at, and puts the resource back as it was, whatever happens.
func (a *app) inShadow(ctx context.Context, server *kube.Server, r *cluster.Resource, look func(*cluster.Resource) error) (err error) {
	before := map[string]any{}
	during := map[string]any{}
	for _, part := range r.NotRunning() {
		// The default is false. Owning that value would conflict with a manifest that sets the field later.
		before[part] = map[string]any{"shadow": nil}
		during[part] = map[string]any{"shadow": true}
	}
	if len(during) == 0 {
		return look(r)
	}
	if rollout := r.Status.Rollout; rollout.FailedGeneration != nil && rollout.FailedSince == nil {
		return problem.New(problem.Attention, "--shadow edits the spec, which would retry the aborted roll-out of %s. First set spec.stage to %d, or omit --shadow.", r.Name, rollout.To)
	}
	for part := range during {
		if keeper := show.KeptBy(r, "spec", part, "shadow"); keeper != "" {
			a.note("spec.%s.shadow is also managed by %s, which may end this test early.", part, keeper)
		}
	}
	if _, err := server.Patch(ctx, r.Name, map[string]any{"spec": during}, false); err != nil {
		return err
	}
	defer func() {
		// Also where the user has interrupted it.
		late, cancel := context.WithTimeout(context.WithoutCancel(ctx), shadowStart)
		defer cancel()
		if _, back := server.Patch(late, r.Name, map[string]any{"spec": before}, false); back != nil {
			err = problem.New(problem.Failed, "spec.membership.shadow and spec.consensus.shadow of %s are still on; set them to false: %v", r.Name, back)
		}
	}()
	watched := min(max(shadowLeast, time.Duration(r.Status.Replicas)*shadowEach), shadowMost)
	a.note("Starting SWIM and Raft in shadow mode. Testing connectivity takes about %s.", watched)
	if err := a.awaitShadow(ctx, server, r); err != nil {
		return err
	}
	select {
	case <-ctx.Done():
		return problem.New(problem.Failed, "Interrupted.")
	case <-time.After(watched):
	}
	now, err := server.Find(ctx, r.Name)
	if err != nil {
		return err
	}
	return look(now)
}

// awaitShadow waits until every agent that answers runs both.
func (a *app) awaitShadow(ctx context.Context, server *kube.Server, r *cluster.Resource) error {
	pods, err := server.Pods(ctx, r.Name)
	if err != nil {
		return err
	}
	for deadline := time.Now().Add(shadowStart); ; {
		agents, err := server.Ask(ctx, r, kube.Worth(r, pods), kube.Health)
		if err != nil {
			return err
		}
		var without []string
		for _, agent := range agents {
			if both := agent.Status.SwimRaft; agent.Problem == "" && !(both.Swim.Enabled && both.Raft.Enabled) {
				without = append(without, agent.Member)
			}
		}
		if len(without) == 0 {
			return nil
		}
		if time.Now().After(deadline) {
			return problem.New(problem.TimedOut, "SWIM and Raft did not start on %s within %s.", strings.Join(without, ", "), shadowStart)
		}
		select {
		case <-ctx.Done():
			return problem.New(problem.Failed, "Interrupted.")
		case <-time.After(time.Second):
		}
	}
}
