package doctor

import (
	"strings"
	"testing"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

func TestSaysWhenARollbackWasLastTested(t *testing.T) {
	yesterday, zero := now.Add(-24*time.Hour), 0
	for want, drill := range map[string]*cluster.Drill{
		"No drill has tested a rollback":            nil,
		"from stage 4 to 0 was last tested 1 d ago": {Phase: "Passed", Finished: &yesterday, Stage: 4, To: &zero},
		"1 d ago, did not pass. It failed: UDP.":    {Phase: "Failed", Finished: &yesterday, Message: "It failed: UDP."},
	} {
		facts := healthy(t, 4)
		facts.Snapshot.Resource.Status.Drills.Rollback = drill
		findings := Examine(facts)
		if got := Draw("demo", 4, findings, text.Screen{}); !strings.Contains(got, want) || !Fit(findings, 4) {
			t.Errorf("no %q in a fit cluster:\n%s", want, got)
		}
	}
}
