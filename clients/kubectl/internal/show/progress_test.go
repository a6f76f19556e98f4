package show

import (
	"strings"
	"testing"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

func TestPrintsEachStepAndEachLastingProblemOnce(t *testing.T) {
	var progress Progress
	for _, c := range []struct {
		second                          int64
		direction, message, gates, want string
	}{
		{0, "", "stage 1 waits for a healthy cluster: views differ", "ViewsAgree", ""},
		{1, "", "stage 1 of 4 not before noon", "", "stage 1 of 4 not before noon"},
		{2, "Up", "step 1: in progress", "Acknowledged", "step 1"},
		{6, "Up", "step 1: in progress", "NoFallback", ""},
		{7, "Up", "step 1: all gates pass; verifying for 1 s", "", ""},
		{8, "Up", "step 2: in progress", "Acknowledged", "step 2"},
		{13, "Up", "step 2: a is 9000 entries behind", "VotersCaughtUp", "step 2: a is 9000 entries behind"},
		{14, "Up", "step 2: a is 8000 entries behind", "VotersCaughtUp", ""},
		{15, "Up", "step 2: a, b: UDP is blocked", "NoFallback", "step 2: a, b: UDP is blocked"},
		{30, "Rollback", "step 2: a, b: UDP is blocked: not acknowledged yet by a", "Acknowledged", ""},
	} {
		r := &cluster.Resource{}
		r.Status.Rollout = cluster.Rollout{Direction: c.direction, Message: c.message, WaitingFor: strings.Fields(c.gates)}
		r.Status.Rollout.Settling = strings.HasSuffix(c.message, "in progress")
		if got := strings.Join(progress.Lines(r, c.message, time.Unix(c.second, 0)), "\n"); got != c.want {
			t.Errorf("%+v: %q", c, got)
		}
	}
}
