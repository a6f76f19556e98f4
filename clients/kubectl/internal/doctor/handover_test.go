package doctor

import (
	"encoding/json"
	"strings"
	"testing"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

func TestSaysBeforehandWhatStageThreeCostsTheLeader(t *testing.T) {
	for _, c := range []struct {
		stage                             int
		mode, leader, profile, lead, want string
	}{
		{3, "bully", "demo-1", "default", `{}`, ""},
		{4, "bully", "demo-9", "default", `{}`, "demo-9 cannot vote in Raft, so it will hand over once"},
		{3, "bully", "demo-1", "patient", `{"unfenced": true}`, ""},
		{2, "bully", "demo-9", "default", `{"unfenced": true}`, ""},
		{4, "hybrid", "demo-1", "default", `{"unfenced": true}`, ""},
	} {
		facts := healthy(t, c.stage)
		r := facts.Snapshot.Resource
		r.Status.Consensus.Mode, r.Status.Consensus.Leader, r.Spec.Consensus.Profile = c.mode, c.leader, c.profile
		for i := range facts.Agents {
			if err := json.Unmarshal([]byte(c.lead), &facts.Agents[i].Status.Lead); err != nil {
				t.Fatal(err)
			}
		}
		got := ""
		for _, finding := range Examine(facts) {
			if finding.Subject == "handover" || finding.Subject == "lead functions" {
				got += finding.Words + finding.Do
			}
		}
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestAdvisesPatientOnlyForLongerOutages(t *testing.T) {
	for _, c := range []struct {
		subject, profile string
		level            Level
		want             string
	}{
		{"lead functions", "default", Good, "Only longer outages need"},
		{"lead functions", "steady", Warning, "profile: default"},
		{"forecast", "default", Warning, "profile: patient"},
	} {
		facts := healthy(t, 3)
		r := facts.Snapshot.Resource
		r.Status.Consensus.Mode, r.Spec.Consensus.Profile = "bully", c.profile
		r.Status.Rollout.Forecast = &cluster.Forecast{RaftProfile: c.profile, Counts: []cluster.IncidentCount{{Kind: "leadership-lost", Count: 1}}}
		for i := range facts.Agents {
			if err := json.Unmarshal([]byte(`{"unfenced": true}`), &facts.Agents[i].Status.Lead); err != nil {
				t.Fatal(err)
			}
		}
		var got Finding
		for _, finding := range Examine(facts) {
			if finding.Subject == c.subject {
				got = finding
			}
		}
		if got.Level != c.level || !strings.Contains(got.Words+got.Do, c.want) {
			t.Errorf("%+v: %+v", c, got)
		}
	}
}
