package doctor

import (
	"slices"
	"strings"
	"testing"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

func TestAHigherStageWarnsOfMissingVolumes(t *testing.T) {
	for _, test := range []struct {
		stage              int
		volumes, ephemeral bool
		warns              bool
	}{{stage: 4, warns: true}, {stage: 3, warns: true}, {stage: 2}, {stage: 4, volumes: true}, {stage: 4, ephemeral: true}} {
		seen := healthy(t, test.stage).Snapshot
		running := 0
		seen.Resource.Status.Stage = &running
		seen.Resource.Spec.EphemeralState = test.ephemeral
		if !test.volumes {
			seen.Resource.Spec.Storage = nil
		}
		got := DrawEffects("demo", test.stage, Effects(seen, test.stage), text.Screen{})
		if warns := strings.Contains(got, "spec.storage") && strings.Contains(got, "spec.ephemeralState"); warns != test.warns {
			t.Errorf("%+v:\n%s", test, got)
		}
	}
}

func TestAClaimThatIsBeingDeletedIsNoVolume(t *testing.T) {
	facts := healthy(t, 4)
	status := &facts.Snapshot.Resource.Status
	status.Conditions = slices.DeleteFunc(status.Conditions, func(c cluster.Condition) bool { return c.Type == "DataDurable" })
	status.Conditions = append(status.Conditions,
		cluster.Condition{Type: "DataDurable", Status: "False", Reason: "ClaimsDeleted", Message: "ringrift-data-demo-0 is being deleted."})
	findings := Examine(facts)
	named := slices.ContainsFunc(findings, func(f Finding) bool {
		return f.Subject == "disks" && strings.Contains(f.Words, "ringrift-data-demo-0")
	})
	if !named || Fit(findings, 4) {
		t.Errorf("%+v", findings)
	}
}
