package doctor

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

func TestSuggestsThePatientProfileAfterNeedlessElections(t *testing.T) {
	const lost = `{"kind": "leadership-lost", "age_seconds": 60}`
	for _, c := range []struct{ mode, profile, version, incidents, want string }{
		{"raft", "default", "0.5.0", lost, "set spec.consensus.profile: patient"},
		{"hybrid", "steady", "0.5.0", lost + "," + lost, "2 times (last: demo-1"},
		{"raft", "patient", "0.10.0", lost, "find out why agents stall"},
		{"raft", "patient", "0.4.0", "", "run the profile patient as throttled"},
		{"bully", "default", "0.5.0", lost, ""},
		{"raft", "default", "0.5.0", `{"kind": "leadership-lost", "age_seconds": 90000}`, ""},
		{"raft", "default", "0.5.0", `{"kind": "leadership-lost", "shadow": true}, {"kind": "fallback"}`, ""},
	} {
		facts := healthy(t, 4)
		facts.Snapshot.Resource.Status.Consensus.Mode = c.mode
		facts.Snapshot.Resource.Spec.Consensus.Profile = c.profile
		for i := range facts.Agents {
			facts.Agents[i].Status.Version = c.version
		}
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
