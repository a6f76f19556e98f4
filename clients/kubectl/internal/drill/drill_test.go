package drill

import (
	"strings"
	"testing"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

func TestAGateThatDoesNotHoldIsInTheWay(t *testing.T) {
	r := &cluster.Resource{Status: cluster.Status{Phase: "Stable"}}
	if found := obstacles(r); len(found) > 0 {
		t.Fatalf("a healthy cluster has the obstacles %q", found)
	}
	r.Status.Rollout = cluster.Rollout{WaitingFor: []string{"ViewsAgree"}, Message: "the views differ"}
	if found := obstacles(r); len(found) != 1 || !strings.Contains(found[0], "the views differ") {
		t.Errorf("got %q", found)
	}
}
