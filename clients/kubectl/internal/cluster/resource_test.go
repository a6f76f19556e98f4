package cluster

import (
	"slices"
	"testing"
	"time"
)

func TestWhatDoesNotRunYet(t *testing.T) {
	for _, c := range []struct {
		stage      int
		membership string
		shadow     bool
		want       []string
	}{
		{0, "", false, []string{"membership", "consensus"}},
		{0, "", true, []string{"consensus"}},
		{0, "swim", false, []string{"consensus"}},
		{2, "", false, []string{"consensus"}},
		{2, "http", false, []string{"membership", "consensus"}},
		{3, "", false, nil},
	} {
		r := &Resource{}
		r.Status.Stage = &c.stage
		r.Spec.Membership.Mode, r.Spec.Membership.Shadow = c.membership, c.shadow
		if got := r.NotRunning(); !slices.Equal(got, c.want) {
			t.Errorf("%+v: got %v", c, got)
		}
	}
}

func TestMembersAreCountedAsPeopleDo(t *testing.T) {
	r := &Resource{}
	r.Name, r.Spec.Replicas = "demo", 2
	want := []string{"demo-0", "demo-1", "demo-2", "demo-10"}
	if got := r.Members([]string{"demo-10", "demo-2", "demo-1"}); !slices.Equal(got, want) {
		t.Errorf("got %v", got)
	}
}

func TestTimesMayHaveDays(t *testing.T) {
	for words, hours := range map[string]time.Duration{"2h": 2, "1d": 24, "1.5d": 36, "2d3h": 51} {
		if got := Time(words); got != hours*time.Hour {
			t.Errorf("%s is %s", words, got)
		}
	}
}
