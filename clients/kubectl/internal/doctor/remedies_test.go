package doctor

import (
	"slices"
	"strings"
	"testing"
)

func advises(facts Facts, words string) bool {
	return slices.ContainsFunc(Examine(facts), func(f Finding) bool { return strings.Contains(f.Do, words) })
}

func TestAnOperatorWithoutItsImageIsToldTheValue(t *testing.T) {
	facts := healthy(t, 3)
	facts.Operator = &Operator{Pods: []string{"ringrift-system/operator"}, LacksImage: true}
	if !advises(facts, "image.registry") {
		t.Errorf("got %v", Examine(facts))
	}
}

func TestOnlyADeadNodeWithClaimsIsToBeTainted(t *testing.T) {
	for _, hasClaims := range []bool{true, false} {
		facts := healthy(t, 3)
		down(&facts, 1)
		facts.Nodes["b"] = Node{Trouble: []string{NotReady}}
		facts.Snapshot.Pods[1].HasClaims = hasClaims
		if advises(facts, "kubectl taint node b node.kubernetes.io/out-of-service") != hasClaims {
			t.Errorf("with claims %v, got %v", hasClaims, Examine(facts))
		}
	}
}
