package doctor

import (
	"slices"
	"strings"
	"testing"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

func TestSecurityRisksWarnAndKeepNoStageFromBeingReached(t *testing.T) {
	for words, change := range map[string]func(*Facts){
		"Any pod in any namespace": func(f *Facts) { f.Agents[1].Status.ProtectReads = false },
		"httpFrom": func(f *Facts) {
			f.Snapshot.Resource.Status.Conditions = []cluster.Condition{{Type: "PortsExposed", Status: "True", Message: "Set httpFrom."}}
		},
		"old token at demo-2": func(f *Facts) {
			f.Snapshot.Resource.Status.Conditions = []cluster.Condition{
				{Type: "CredentialCurrent", Status: "False", Message: "Clients last sent an old token at demo-2."},
			}
		},
	} {
		facts := healthy(t, 3)
		change(&facts)
		findings := Examine(facts)
		warns := slices.ContainsFunc(findings, func(f Finding) bool { return f.Level == Warning && strings.Contains(f.Words, words) })
		if !warns || !Fit(findings, 3) {
			t.Errorf("want a warning with %q and no trouble, got %v", words, findings)
		}
	}
}
