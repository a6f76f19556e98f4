package doctor

import "testing"

func TestAMissingOperatorIsABlocker(t *testing.T) {
	for operator, fit := range map[*Operator]bool{{}: false, {Pods: []string{"a/b"}}: false, {Hidden: "forbidden"}: true, {Works: true}: true} {
		facts := healthy(t, 0)
		facts.Operator = operator
		if Fit(Examine(facts), 0) != fit {
			t.Errorf("with %+v, want fit = %v", *operator, fit)
		}
	}
}
