package command

import (
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
)

func TestAbortWorksInEveryPhase(t *testing.T) {
	for status, want := range map[string]string{
		`"stage": 1, "lastGoodStage": 1, "rollout": {"to": 1}`:                      "stays at stage 1",
		`"stage": 1, "lastGoodStage": 1, "rollout": {"to": 2, "direction": "Up"}`:   "is rolling back to stage 1",
		`"stage": 4, "lastGoodStage": 4, "rollout": {"to": 0, "direction": "Down"}`: "is rolling back to stage 0",
		`"stage": 4, "lastGoodStage": 4, "rollout": {"to": 4}`:                      "no roll-out to abort",
	} {
		annotated := false
		code, said := run(t, func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			annotated = annotated || strings.Contains(string(body), "abort")
			w.Header().Set("Content-Type", "application/json")
			fmt.Fprintf(w, `{"apiVersion": "ringrift.io/v1alpha1", "kind": "RingRiftCluster", "metadata": {"name": "demo", "namespace": "prod"},
				"spec": {"stage": 4}, "status": {%s}}`, status)
		}, "abort", "demo")
		if code != 0 || !strings.Contains(said, want) || annotated == (want == "no roll-out to abort") {
			t.Errorf("%s: annotated %t, ended with %d and said: %s", status, annotated, code, said)
		}
	}
}
