package show

import (
	"regexp"
	"slices"
	"strings"
	"testing"

	"ringrift.io/kubectl-ringrift/internal/text"
)

func TestStatusMarksMembersThatAreNotPeers(t *testing.T) {
	seen := Snapshot{
		Resource: resource(t, `{"metadata": {"name": "demo"}, "spec": {"stage": 2, "replicas": 3}}`),
		Pods:     pods("demo-0", "demo-1", "demo-2"),
		Now:      now,
	}
	if drawn := Status(seen, text.Screen{}); strings.Contains(drawn, "peer") {
		t.Errorf("a cluster without peers mentions them:\n%s", drawn)
	}

	seen.Peers = map[string]bool{"demo-0": true, "demo-2": true}
	drawn := Status(seen, text.Screen{})
	marked := regexp.MustCompile(`(demo-\d).*not a peer`).FindAllStringSubmatch(drawn, -1)
	if len(marked) != 1 || !slices.Contains(marked[0], "demo-1") || !strings.Contains(drawn, "1 not among the peers") {
		t.Errorf("demo-1 alone should be marked in:\n%s", drawn)
	}
}
