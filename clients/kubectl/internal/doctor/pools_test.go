package doctor

import (
	"slices"
	"strings"
	"testing"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

func TestAPoolIsGoodOnlyIfItHasItsPods(t *testing.T) {
	degraded := func(status, reason string) []cluster.Condition {
		return []cluster.Condition{{Type: "Degraded", Status: status, Reason: reason}}
	}
	for want, status := range map[string]cluster.PoolStatus{
		"good 1 of 1":               {Desired: 1, Ready: 1, Conditions: degraded("False", "AsExpected")},
		"warning ScalingUp: 0 of 1": {Desired: 1, Conditions: degraded("False", "AsExpected")},
		"warning ReconcileFailed":   {Conditions: degraded("True", "ReconcileFailed")},
		"warning QueueUnreadable":   {Conditions: degraded("Unknown", "QueueUnreadable")},
		"warning NoStatus":          {},
	} {
		facts := healthy(t, 3)
		facts.Snapshot.Pools = []cluster.Pool{{Status: status}}
		findings := Examine(facts)
		found := slices.ContainsFunc(findings, func(f Finding) bool {
			return strings.HasPrefix(f.Subject, "pool") && strings.HasPrefix(string(f.Level)+" "+f.Words, want)
		})
		if !found || !Fit(findings, 3) {
			t.Errorf("want %q and no trouble, got %v", want, findings)
		}
	}
}
