package command

import (
	"fmt"
	"net/http"
	"strings"
	"testing"
)

func TestCommandsSayThatAClusterIsScaledToZeroAndChangeNothing(t *testing.T) {
	for _, words := range []string{"status demo", "doctor demo", "doctor demo --shadow", "backup demo"} {
		t.Run(words, func(t *testing.T) {
			code, said := run(t, func(w http.ResponseWriter, r *http.Request) {
				w.Header().Set("Content-Type", "application/json")
				switch {
				case r.Method != http.MethodGet:
					t.Errorf("it sent %s %s", r.Method, r.URL.Path)
					w.WriteHeader(http.StatusForbidden)
				case strings.HasSuffix(r.URL.Path, "/ringriftclusters/demo"):
					fmt.Fprint(w, `{"apiVersion": "ringrift.io/v1alpha1", "kind": "RingRiftCluster", "metadata": {"name": "demo", "namespace": "prod"},
						"spec": {"stage": 0, "replicas": 0},
						"status": {"stage": 0, "phase": "Stable", "conditions": [{"type": "Ready", "status": "False", "reason": "ScaledToZero"}]}}`)
				default:
					fmt.Fprint(w, `{"apiVersion": "v1", "kind": "PodList", "items": []}`)
				}
			}, strings.Fields(words)...)
			if !strings.Contains(said, "scaled to zero") {
				t.Errorf("ended with %d and said: %s", code, said)
			}
		})
	}
}
