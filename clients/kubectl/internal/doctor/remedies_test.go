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
