package command

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strings"
	"testing"
)

// troubledCluster has the operator's advice in a condition, and no pods.
func troubledCluster(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Content-Type", "application/json")
	if !strings.HasSuffix(r.URL.Path, "/ringriftclusters/demo") {
		fmt.Fprint(w, `{"apiVersion": "v1", "kind": "PodList", "items": []}`)
		return
	}
	fmt.Fprint(w, `{"apiVersion": "ringrift.io/v1alpha1", "kind": "RingRiftCluster", "metadata": {"name": "demo", "namespace": "prod"},
		"spec": {"stage": 0, "replicas": 1},
		"status": {"stage": 0, "phase": "Stable", "conditions": [{"type": "Degraded", "status": "True", "reason": "VolumeLost",
			"message": "Run kubectl delete pvc -n prod data-demo-0 && kubectl delete pod -n prod demo-0"}]}}`)
}

func TestAdviceRepeatsTheContextButNoToken(t *testing.T) {
	advice := regexp.MustCompile(`kubectl (?:ringrift )?(\S+ \S+)`)
	for _, words := range []string{"status demo", "status demo -o json", "doctor demo", "doctor demo -o json", "backup demo"} {
		t.Run(words, func(t *testing.T) {
			_, said := run(t, troubledCluster, append(strings.Fields(words), "--context", "here", "--token", "secret")...)
			commands := advice.FindAllStringSubmatch(said, -1)
			if len(commands) == 0 || strings.Contains(said, "secret") {
				t.Fatalf("said: %s", said)
			}
			for _, command := range commands {
				if command[1] != "--context here" {
					t.Errorf("%q lacks the context in: %s", command[0], said)
				}
			}
		})
	}
}

func TestThePluginAcceptsItsOwnAdvice(t *testing.T) {
	_, said := run(t, troubledCluster, "backup", "demo", "--context=here")
	advice := regexp.MustCompile(`Run kubectl ringrift (.*) for details`).FindStringSubmatch(said)
	if advice == nil {
		t.Fatalf("said: %s", said)
	}
	kubeconfig := os.Getenv("KUBECONFIG")
	_, said = run(t, nobody, append(strings.Fields(advice[1]), "--kubeconfig", kubeconfig)...)
	if !strings.Contains(said, "--kubeconfig "+kubeconfig+" --context here delete pvc") {
		t.Errorf("said: %s", said)
	}
}
