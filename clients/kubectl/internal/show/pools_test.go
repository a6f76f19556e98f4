package show

import (
	"strings"
	"testing"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

func TestWhyAPodOfAPoolDoesNotLead(t *testing.T) {
	for _, stage := range []string{resting, walking} {
		inquiry := Inquiry{Resource: resource(t, stage), Member: "gpu-x7k2p", Pod: &cluster.Pod{InPool: true}, Now: now}
		if got := Explain(inquiry).Leadership; !strings.HasPrefix(got, "It cannot lead: it belongs to a pool.") {
			t.Error(got)
		}
	}
}

func TestStatusShowsPoolsWithTheirWorkers(t *testing.T) {
	pool := cluster.Pool{Status: cluster.PoolStatus{
		Desired: 4, Pods: 3, Busy: 1, Idle: 1, Decision: "Desired size is 4 pods.",
		Conditions: []cluster.Condition{{Type: "Degraded", Status: "True", Reason: "Unschedulable", Message: "No GPU."}},
	}}
	pool.Name = "gpu"
	seen := Snapshot{
		Resource: resource(t, `{"metadata": {"name": "demo"}, "spec": {"stage": 4, "replicas": 3}}`),
		Pools:    []cluster.Pool{pool},
		Work:     []cluster.NodeWork{{NodeID: "gpu-bcdfghj", Held: 1}, {NodeID: "laptop", Held: 1}},
		Now:      time.Now(),
	}
	drawn := Status(seen, text.Screen{})
	for _, want := range []string{
		"pool gpu: 3 of 4 pods, 1 busy, 1 idle", "last decision: Desired size is 4 pods.", "gpu-bcdfghj  holds",
		"Pool gpu (Unschedulable): No GPU.", "non-member workers: 1",
	} {
		if !strings.Contains(drawn, want) {
			t.Errorf("%q is missing in:\n%s", want, drawn)
		}
	}
}
