package show

import (
	"strings"
	"testing"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

func voter(bytes, forgotten float64) cluster.Agent {
	return cluster.Agent{Metrics: map[string]float64{
		"ringrift_state_finished_bytes":       bytes,
		"ringrift_state_finished_limit_bytes": 128 << 20,
		"ringrift_work_forgotten_total":       forgotten,
	}}
}

func TestFinishedWorkHasOneLineAndIsNoProblem(t *testing.T) {
	silent := cluster.Agent{Problem: "does not answer"}
	seen := Snapshot{Resource: resource(t, resting), Now: now}
	before := len(Summarize(seen).Attention)

	seen.Finished = cluster.FinishedWorkOf([]cluster.Agent{silent, voter(100<<20, 5), voter(99<<20, 7)})
	got := Status(seen, text.Screen{})
	if !strings.Contains(got, "─ finished work: 100 MiB of 128 MiB; forgotten early since the voters started: 12\n") ||
		len(Summarize(seen).Attention) != before {
		t.Errorf("got\n%s", got)
	}

	seen.Finished = cluster.FinishedWorkOf([]cluster.Agent{silent})
	if got := Status(seen, text.Screen{}); strings.Contains(got, "finished work") {
		t.Errorf("without an answer, got\n%s", got)
	}
}
