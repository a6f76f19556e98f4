package command

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

// drillOperator serves a cluster at stage 2. Once it is annotated, status.drills is the answer with REQUEST and AT filled in.
func drillOperator(conditions, answer string, request *string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if r.Method == http.MethodPatch {
			var patch cluster.Resource
			_ = json.NewDecoder(r.Body).Decode(&patch)
			*request = patch.Annotations[cluster.DrillAnnotation]
		}
		if !strings.HasSuffix(r.URL.Path, "/demo") {
			fmt.Fprint(w, `{"apiVersion": "v1", "kind": "PodList", "items": []}`)
			return
		}
		drills := "{}"
		if _, at, asked := strings.Cut(*request, " at="); asked {
			drills = strings.NewReplacer("REQUEST", *request, "AT", at).Replace(answer)
		}
		fmt.Fprintf(w, `{"apiVersion": "ringrift.io/v1alpha1", "kind": "RingRiftCluster", "metadata": {"name": "demo", "namespace": "prod", "uid": "u1"},
			"spec": {"stage": 2}, "status": {"stage": 2, "phase": "Stable", "conditions": [%s], "drills": %s}}`, conditions, drills)
	}
}

func TestDrills(t *testing.T) {
	const passed = `{"rollback": {"phase": "Passed", "requested": "AT", "finished": "AT", "times": [{"until": "OneLeader", "seconds": 1.5}]}}`
	const failed = `{"failover": {"phase": "Failed", "requested": "AT", "finished": "AT", "message": "It failed: UDP."}}`
	const degraded = `{"type": "Degraded", "status": "True", "message": "demo-1 failed."}`
	for _, c := range []struct {
		words, conditions, answer string
		code                      int
		said, request             string
	}{
		{"rollback demo --yes", "", passed, 0, "1.50 s  all agents agree on the leader", "rollback to=1 uid=u1"},
		{"rollback demo --yes --to 0 -o json", "", passed, 0, `"seconds": 1.5`, "rollback to=0 uid=u1"},
		{"rollback demo --yes --within 1s", "", passed, 3, "Electing a leader took 1.5s", "rollback to=1 uid=u1"},
		{"failover demo --yes", "", failed, 8, "It failed: UDP.", "failover uid=u1"},
		{"failover demo --yes", "", `{"request": "REQUEST", "refusal": "Too few."}`, 3, "Too few.", "failover uid=u1"},
		{"rollback demo", "", passed, 2, "pass --yes to confirm", ""},
		{"rollback demo", "", passed, 2, "This acts on demo in namespace prod of context here (http://127.0.0.1:", ""},
		{"rollback demo --dry-run", "", passed, 0, "from stage 2 to stage 1 and back", ""},
		{"rollback demo --dry-run", degraded, passed, 3, "Blocker: demo-1 failed.", ""},
		{"rollback demo --yes", degraded, passed, 3, "No drill was started. demo-1 failed.", ""},
		{"rollback demo --yes --to 2", "", passed, 2, "must be 0 to 1", ""},
		{"", "", passed, 2, "Specify a drill", ""},
	} {
		t.Run(c.words, func(t *testing.T) {
			var request string
			code, said := run(t, drillOperator(c.conditions, c.answer, &request), strings.Fields("drill "+c.words)...)
			request, _, _ = strings.Cut(request, " at=")
			if code != c.code || !strings.Contains(said, c.said) || request != c.request {
				t.Errorf("asked %q, ended with %d and said: %s", request, code, said)
			}
		})
	}
}
