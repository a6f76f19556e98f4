package doctor

import (
	"strings"
	"testing"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

func TestAdviceForAnAdoptedCluster(t *testing.T) {
	keeping := func(pods int32, selector map[string]string) (budget policyv1.PodDisruptionBudget) {
		budget.Spec.Selector = &metav1.LabelSelector{MatchLabels: selector}
		budget.Status.ExpectedPods, budget.Status.DesiredHealthy = 3, pods
		return budget
	}
	for want, budgets := range map[string][]policyv1.PodDisruptionBudget{
		"spec.workloadRef.stateVolume": nil,
		"kubectl create pdb":           {keeping(2, map[string]string{"app": "other"})},
		"maxUnavailable: 1":            {keeping(1, nil)},
		"several budgets":              {keeping(2, nil), keeping(2, nil)},
		"✓ budget":                     {keeping(2, nil)},
	} {
		facts := healthy(t, 4)
		facts.Snapshot.Resource.Spec.Storage = nil
		facts.Snapshot.Resource.Spec.WorkloadRef = &cluster.WorkloadRef{Name: "demo"}
		facts.Budgets = &Budgets{Items: budgets}
		if got := Draw("demo", 4, Examine(facts), text.Screen{}); !strings.Contains(got, want) || strings.Contains(got, "spec.storage") {
			t.Errorf("want %q, and no spec.storage:\n%s", want, got)
		}
	}
}
