package doctor

import (
	"fmt"
	"slices"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// Budgets are the disruption budgets in the cluster's namespace.
type Budgets struct {
	Items []policyv1.PodDisruptionBudget
	// Hidden says why they could not be listed.
	Hidden string
}

func (e *examination) stateVolume() {
	const stage = 3
	workload := e.resource.Spec.WorkloadRef
	switch durable := e.resource.Condition("DataDurable"); {
	case e.resource.HasVolumes():
		e.find(stage, Good, "disks", "The agents keep the state on volume "+workload.StateVolume, "")
	case durable != nil:
		e.find(stage, Warning, "disks", durable.Message, "")
	}
}

func (e *examination) budget() {
	const stage = 3
	r := e.resource
	spare := (len(r.Voters()) - 1) / 2
	voters := slices.DeleteFunc(slices.Clone(e.Snapshot.Pods), func(pod cluster.Pod) bool { return !r.IsVoter(pod.Name) })
	if r.Spec.WorkloadRef == nil || e.Budgets == nil || spare < 1 || len(voters) == 0 {
		return
	}
	if e.Budgets.Hidden != "" {
		e.find(stage, Unknown, "budget", "The voters' disruption budget was not checked. "+e.Budgets.Hidden, "")
		return
	}
	var names []string
	var covered, allowed int
	for _, budget := range e.Budgets.Items {
		if count := selected(budget.Spec.Selector, voters); count > 0 {
			names = append(names, budget.Name)
			covered += count
			allowed += min(count, int(budget.Status.ExpectedPods-budget.Status.DesiredHealthy))
		}
	}
	switch {
	case covered == 0:
		e.find(stage, Warning, "budget", "The voters have no PodDisruptionBudget, so node drains can evict their majority at once",
			fmt.Sprintf("kubectl create pdb %s-voters -n %s --selector=%s=%s --max-unavailable=1", r.Name, r.Namespace, cluster.Label, r.Name))
	case covered > len(voters):
		e.find(stage, Warning, "budget", "Kubernetes evicts no pod that has several budgets: "+text.Names(names), "Keep only one of them.")
	case allowed+len(voters)-covered > spare:
		e.find(stage, Warning, "budget", "Node drains can evict the voters' majority despite PodDisruptionBudget "+text.Names(names),
			"Let one budget select all voters, with maxUnavailable: 1.")
	default:
		e.find(stage, Good, "budget", "PodDisruptionBudget "+text.Names(names)+" keeps a majority of the voters", "")
	}
}

func selected(by *metav1.LabelSelector, pods []cluster.Pod) (count int) {
	selector, err := metav1.LabelSelectorAsSelector(by)
	for _, pod := range pods {
		if err == nil && selector.Matches(labels.Set(pod.Labels)) {
			count++
		}
	}
	return count
}
