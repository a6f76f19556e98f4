package show

import (
	"encoding/json"
	"regexp"
	"strings"
	"testing"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

func TestOutsideWorkersAreListedOnceWithWhatTheyHoldAndWhenTheyWereHeard(t *testing.T) {
	seen := Snapshot{Resource: &cluster.Resource{}, Now: time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)}
	answer := `[{"node_id": "gpu--a", "heard_seconds_ago": null},
		{"node_id": "gpu--b", "heard_seconds_ago": 7, "held": 1, "held_since": "2026-01-02T03:00:00Z", "work": [{"work_id": "run-1"}]}]`
	if err := json.Unmarshal([]byte(answer), &seen.Outside); err != nil {
		t.Fatal(err)
	}
	seen.Work = []cluster.NodeWork{seen.Outside[1].NodeWork}

	shown := Status(seen, text.Screen{})

	want := regexp.MustCompile(`(?s)outside workers: 2.*gpu--b +last seen 7.* ago +holds run-1.*gpu--a +not seen by this leader +idle`)
	if !want.MatchString(shown) || strings.Count(shown, "gpu--b") != 1 {
		t.Error(shown)
	}
}
