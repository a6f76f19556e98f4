package doctor

import (
	"strings"
	"testing"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

func TestAClusterAtZeroReplicasIsNoTrouble(t *testing.T) {
	facts := healthy(t, 4)
	facts.Agents, facts.Snapshot.Pods = nil, nil
	facts.Snapshot.Resource.Status.Conditions = []cluster.Condition{{Type: "Ready", Status: "True", Reason: "ScaledToZero"}}

	findings := Examine(facts)
	if got := Draw("demo", 4, findings, text.Screen{}); !Fit(findings, 4) || !strings.Contains(got, "rrc/demo --replicas=N") {
		t.Error(got)
	}
}
