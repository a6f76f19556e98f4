package command

import (
	"encoding/json"
	"net/http"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

func TestTheTokenAfterThe250thIsRefused(t *testing.T) {
	full := corev1.Secret{Data: map[string][]byte{}}
	full.Labels = map[string]string{"ringrift.io/cluster": "demo"}
	for i := range 250 {
		full.Data["t"+strconv.Itoa(i)] = nil
	}
	server := func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		if strings.Contains(r.URL.Path, "/secrets") {
			_ = json.NewEncoder(w).Encode(full)
			return
		}
		_, _ = w.Write([]byte(`{"apiVersion": "ringrift.io/v1alpha1", "kind": "RingRiftCluster", "metadata": {"name": "demo", "namespace": "prod"}}`))
	}

	if code, said := run(t, server, "token", "create", "demo", "more", "--role=read"); code != 3 || !strings.Contains(said, "which is the limit") {
		t.Errorf("ended with %d and said: %s", code, said)
	}
}
