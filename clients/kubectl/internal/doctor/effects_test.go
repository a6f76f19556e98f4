package doctor

import (
	"encoding/json"
	"strings"
	"testing"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/show"
	"ringrift.io/kubectl-ringrift/internal/text"
)

func TestALowerStageSaysWhatStops(t *testing.T) {
	for _, c := range []struct {
		spec       string
		stage      int
		said, left []string
	}{
		{`"backup": {}, "outside": {}`, 0, []string{"keys and locks", "Running items: 2 (demo-1)", "Waiting items: 40", "outside workers", "(gpu)", "backups", "only copies", `{"mode":"http"}`}, []string{"erases"}},
		{`"storage": {}`, 2, []string{"keys and locks", "stage -n prod demo 3"}, []string{"only copies", "backups", "outside", "membership"}},
		{`"consensus": {"shadow": true}`, 1, []string{`{"mode":"hybrid"}`}, []string{"only copies"}},
		{`"workloadRef": {}`, 2, []string{"erases", "its owner"}, []string{"drains wait"}},
		{`"replicas": 3`, 3, []string{"Raft, else Bully"}, []string{"keys", "remedy"}},
		{`"consensus": {"mode": "raft"}`, 0, []string{"polling"}, []string{"keys", "leadership"}},
		{`"consensus": {"mode": "raft"}, "membership": {"mode": "swim"}`, 0, []string{"no effect", "SWIM and Raft"}, []string{"keys"}},
		{`"storage": {}`, 4, nil, []string{"What changes"}},
	} {
		seen := show.Snapshot{Work: []cluster.NodeWork{{NodeID: "demo-1", Held: 2}, {NodeID: "idle"}}, Pending: 40, Pools: make([]cluster.Pool, 1)}
		seen.Pools[0].Name = "gpu"
		document := `{"metadata": {"name": "demo", "namespace": "prod"}, "spec": {"stage": 4, ` + c.spec + `}, "status": {"stage": 4}}`
		if err := json.Unmarshal([]byte(document), &seen.Resource); err != nil {
			t.Fatal(err)
		}
		effects := Effects(seen, c.stage)
		drawn := DrawEffects("demo", c.stage, effects, text.Screen{})
		for _, words := range c.said {
			if !strings.Contains(drawn, words) {
				t.Errorf("%s to %d lacks %q:\n%s", c.spec, c.stage, words, drawn)
			}
		}
		for _, words := range c.left {
			if strings.Contains(drawn, words) {
				t.Errorf("%s to %d has %q:\n%s", c.spec, c.stage, words, drawn)
			}
		}
		if !Fit(effects, c.stage) {
			t.Errorf("%s: an effect is in the way of stage %d", c.spec, c.stage)
		}
	}
}
