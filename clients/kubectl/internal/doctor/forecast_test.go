package doctor

import (
	"strings"
	"testing"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

func TestTheForecastSuggestsTheNextProfileAndBlocksNothing(t *testing.T) {
	dead := cluster.IncidentCount{Kind: "declared-dead", Count: 3, Member: "demo-1", Time: now.Add(-time.Hour)}
	lost := cluster.IncidentCount{Kind: "leadership-lost", Count: 1, Member: "demo-2", Time: now.Add(-time.Hour)}
	for words, forecast := range map[string]cluster.Forecast{
		"SWIM would have declared a living member dead 3 times (last: demo-1": {SwimProfile: "default", Counts: []cluster.IncidentCount{dead}},
		"spec.membership.profile: low-bandwidth":                              {SwimProfile: "default", Counts: []cluster.IncidentCount{dead}},
		"spec.consensus.profile: steady":                                      {RaftProfile: "default", Counts: []cluster.IncidentCount{lost}},
		"No profile has longer timeouts":                                      {RaftProfile: "patient", Counts: []cluster.IncidentCount{lost}},
		"Raft would never have lost its leader":                               {RaftProfile: "default"},
	} {
		facts := healthy(t, 0)
		forecast.Since = now.Add(-24 * time.Hour)
		facts.Snapshot.Resource.Status.Rollout.Forecast = &forecast
		findings := Examine(facts)
		if got := Draw("demo", 4, findings, text.Screen{}); !strings.Contains(got, words) || !Fit(findings, 0) {
			t.Errorf("no %q in:\n%s", words, got)
		}
	}
}

func TestARestartedSoakIsAWarning(t *testing.T) {
	facts := healthy(t, 0)
	r := facts.Snapshot.Resource
	r.Status.Conditions = append(r.Status.Conditions, cluster.Condition{Type: "Soaked", Status: "False", Message: "demo-1 was declared dead."})
	findings := Examine(facts)
	if got := Draw("demo", 0, findings, text.Screen{}); !strings.Contains(got, "demo-1 was declared dead") || !Fit(findings, 0) {
		t.Error(got)
	}
}
