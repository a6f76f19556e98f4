package command

import (
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestLoweringWorksAndWarnsWithoutReadablePods(t *testing.T) {
	code, said := run(t, func(w http.ResponseWriter, r *http.Request) {
		if !strings.HasSuffix(r.URL.Path, "/ringriftclusters/demo") {
			http.Error(w, "Forbidden", http.StatusForbidden)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"apiVersion": "ringrift.io/v1alpha1", "kind": "RingRiftCluster", "metadata": {"name": "demo", "namespace": "prod"},
			"spec": {"stage": 4, "replicas": 3}, "status": {"stage": 4}}`)
	}, "stage", "demo", "0")
	for _, words := range []string{"demo: target stage set to 0", "running jobs is unknown", "only copies", "narrower remedy"} {
		if code != 0 || !strings.Contains(said, words) {
			t.Fatalf("ended with %d and lacks %q: %s", code, words, said)
		}
	}
}
