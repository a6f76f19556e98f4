package doctor

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

func TestSuggestsThePatientProfileAfterNeedlessElections(t *testing.T) {
	const lost = `{"kind": "leadership-lost", "age_seconds": 60}`
	for _, c := range []struct{ mode, profile, incidents, want string }{
		{"raft", "default", lost, "set spec.consensus.profile: patient"},
		{"hybrid", "steady", lost + "," + lost, "2 times (last: demo-1"},
		{"raft", "patient", lost, "find out why agents stall"},
		{"bully", "default", lost, ""},
		{"raft", "default", `{"kind": "leadership-lost", "age_seconds": 90000}`, ""},
		{"raft", "default", `{"kind": "leadership-lost", "shadow": true}, {"kind": "fallback"}`, ""},
	} {
		facts := healthy(t, 4)
		facts.Snapshot.Resource.Status.Consensus.Mode = c.mode
		facts.Snapshot.Resource.Spec.Consensus.Profile = c.profile
		if err := json.Unmarshal([]byte(`{"incidents": {"latest": [`+c.incidents+`]}}`), &facts.Agents[1].Status); err != nil {
			t.Fatal(err)
		}
		findings := Examine(facts)
		at := slices.IndexFunc(findings, func(f Finding) bool { return f.Subject == "elections" })
		if (at >= 0) != (c.want != "") || (at >= 0 && !strings.Contains(findings[at].Words+findings[at].Do, c.want)) {
			t.Errorf("%+v: %+v", c, findings)
		}
	}
}
