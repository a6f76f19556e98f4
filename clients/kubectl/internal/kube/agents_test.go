package kube

import (
	"io"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

// distantAgent answers over a slow link, and probes a dead voter.
type distantAgent struct{}

func (distantAgent) RoundTrip(request *http.Request) (*http.Response, error) {
	time.Sleep(500 * time.Millisecond)
	if request.URL.Path == "/raft/reach" {
		time.Sleep(2 * time.Second)
	}
	if err := request.Context().Err(); err != nil {
		return nil, err
	}
	body := strings.NewReader(`{"voters": [{"node_id": "demo-1", "port": "silent"}]}`)
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(body)}, nil
}

func TestADistantAgentHasTimeToProbeADeadVoter(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		agent := Agent{Member: "demo-0", server: &Server{}, client: &http.Client{Transport: distantAgent{}}}
		var answer cluster.Agent
		if err := agent.followUp(t.Context(), Health, &answer); err != nil || len(answer.Reach) != 1 {
			t.Errorf("got %+v, %v", answer.Reach, err)
		}
	})
}
