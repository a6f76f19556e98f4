package doctor

import (
	"strings"
	"testing"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

func TestAReturnHasNoSoakAndABriefVerification(t *testing.T) {
	const day = 24 * time.Hour
	for _, c := range []struct {
		within       string
		former       int
		ago          time.Duration
		soak, verify time.Duration
		words        string
	}{
		{"", 4, day, 0, 10 * time.Second, "recently left stage 4, so it can return without soaks if the gates pass."},
		{"", 2, day, 0, 10 * time.Second, "each stage above that waits for a soak of 1 d"},
		{"", 4, 8 * day, 0, 30 * time.Second, "Stage 1 starts as soon as the gates pass; each later stage waits for a soak of 1 d"},
		{"0s", 4, 0, 0, 30 * time.Second, "each later stage waits for a soak of 1 d"},
	} {
		facts := healthy(t, 0)
		facts.Stage = 4
		r := facts.Snapshot.Resource
		r.Spec.Rollout.Soak, r.Spec.Rollout.Verify, r.Spec.Rollout.ReturnWithin = "24h", "30s", c.within
		r.Status.Rollout.To = 1
		r.Status.Rollout.FormerStages = []cluster.FormerStage{{Stage: c.former, Left: now.Add(-c.ago)}}
		if r.Soak(now) != c.soak || r.Verify(now) != c.verify {
			t.Errorf("%+v: soak %s, verify %s", c, r.Soak(now), r.Verify(now))
		}
		if got := Draw("demo", 4, Examine(facts), text.Screen{}); !strings.Contains(got, c.words) {
			t.Errorf("no %q in:\n%s", c.words, got)
		}
	}
}

func TestAStageAboveZeroSoaks(t *testing.T) {
	facts := healthy(t, 1)
	facts.Stage = 4
	facts.Snapshot.Resource.Spec.Rollout.Soak = "24h"
	got := Draw("demo", 4, Examine(facts), text.Screen{})
	for _, words := range []string{"has been healthy for 1 d", "spec.rollout.soak", "promote"} {
		if !strings.Contains(got, words) {
			t.Errorf("no %q in:\n%s", words, got)
		}
	}
}
