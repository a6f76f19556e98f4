package cluster

import (
	"encoding/json"
	"strings"
	"testing"
)

func TestIsolatedAgentsAreToldTheFieldWhereItHelps(t *testing.T) {
	for spec, helps := range map[string]bool{
		`{"security": {"networkPolicy": true}}`:      true,
		`{"security": {"openWorkloadPorts": true}}`:  true,
		`{"security": {"openWorkloadPorts": false}}`: false,
		`{"security": {"networkPolicy": false}}`:     false,
		`{"workloadRef": {"name": "web"}}`:           false,
	} {
		var r Resource
		if err := json.Unmarshal([]byte(spec), &r.Spec); err != nil {
			t.Fatal(err)
		}
		if advice := r.IsolationAdvice(); strings.Contains(advice, "spec.security.openWorkloadPorts to false") != helps {
			t.Errorf("%s: got %q", spec, advice)
		}
	}
}
