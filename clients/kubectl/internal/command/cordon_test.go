package command

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/problem"
	"ringrift.io/kubectl-ringrift/internal/show"
)

// scriptedAgent gives its answers in turn, and records the requests.
type scriptedAgent struct {
	answers []string
	err     error
	asked   []string
}

func (s *scriptedAgent) Do(_ context.Context, method, path string, body io.Reader) (io.ReadCloser, error) {
	request := method + " " + path
	if body != nil {
		content, _ := io.ReadAll(body)
		request += " " + string(content)
	}
	s.asked = append(s.asked, request)
	if s.err != nil {
		return nil, s.err
	}
	return io.NopCloser(strings.NewReader(s.answers[len(s.asked)-1])), nil
}

func expectProblem(t *testing.T, err error, code int, words string) {
	t.Helper()
	var known *problem.Problem
	if !errors.As(err, &known) || known.Code != code || !strings.Contains(known.Words, words) {
		t.Errorf("got %#v, want code %d with %q", err, code, words)
	}
}

func TestCordonSaysWhatTheMemberStillHolds(t *testing.T) {
	agent := &scriptedAgent{answers: []string{`{"held": 2, "held_since": "2026-01-02T03:00:00Z", "work": [{"work_id": "a\u001b"}]}`}}
	var out bytes.Buffer
	_, err := (&app{out: &out}).setCordon(t.Context(), agent, "demo-1", cordonRequest{Owner: "kubectl/7", TTLSeconds: 60})
	if err != nil || !strings.HasPrefix(out.String(), `demo-1 is cordoned, and holds a\x1b and 1 more for `) {
		t.Errorf("got %q, %v", out.String(), err)
	}
	if want := `POST /members/demo-1/cordon {"owner":"kubectl/7","ttl_seconds":60}`; agent.asked[0] != want {
		t.Errorf("asked %q", agent.asked)
	}
}

func TestARefusedCordonNamesAWayOut(t *testing.T) {
	for _, c := range []struct {
		refusal cluster.AgentError
		code    int
		words   string
	}{
		{cluster.AgentError{Status: http.StatusServiceUnavailable, Code: "RAFT_DISABLED"}, problem.Failed, "stage 3"},
		{cluster.AgentError{Status: http.StatusConflict, Code: "WRONG_STATE"}, problem.Attention, "Nothing was changed"},
	} {
		_, err := (&app{}).setCordon(t.Context(), &scriptedAgent{err: &c.refusal}, "demo-1", cordonRequest{})
		expectProblem(t, err, c.code, c.words)
	}
}

func TestUncordonLeavesTheOperatorsCordon(t *testing.T) {
	agent := &scriptedAgent{answers: []string{
		`{"cordons": [{"owner": "kubectl/7"}, {"owner": "operator/7"}, {"owner": "user"}]}`,
		`{"cordons": [{"owner": "operator/7"}, {"owner": "user"}]}`,
		`{"cordons": [{"owner": "operator/7"}]}`,
	}}
	expectProblem(t, (&app{}).removeCordons(t.Context(), agent, "demo-1"), problem.Attention, "demo-1 is still cordoned by operator.")
	want := []string{"DELETE /members/demo-1/cordon?owner=kubectl%2F7", "DELETE /members/demo-1/cordon?owner=user"}
	if !slices.Equal(agent.asked[1:], want) {
		t.Errorf("asked %q", agent.asked)
	}
}

func TestUncordonLeavesAPoolsCordon(t *testing.T) {
	agent := &scriptedAgent{answers: []string{`{"cordons": [{"owner": "pool"}]}`}}
	expectProblem(t, (&app{}).removeCordons(t.Context(), agent, "gpu-bcdfghj"), problem.Attention, "still cordoned by pool.")
}

func TestAPoolsPodIsCordonedInItsCluster(t *testing.T) {
	var asked []string
	_, said := run(t, func(w http.ResponseWriter, r *http.Request) {
		asked = append(asked, r.URL.Path)
		w.Header().Set("Content-Type", "application/json")
		switch {
		case r.URL.Query().Get("fieldSelector") == "metadata.name=gpu-bcdfghj":
			_, _ = io.WriteString(w, `{"apiVersion": "v1", "kind": "PodList", "items": [
				{"metadata": {"name": "gpu-bcdfghj", "labels": {"ringrift.io/pool-of": "fleet"}}}]}`)
		default:
			http.Error(w, "Unauthorized", http.StatusUnauthorized)
		}
	}, "cordon", "pod/gpu-bcdfghj")
	if !slices.Contains(asked, "/apis/ringrift.io/v1alpha1/namespaces/prod/ringriftclusters/fleet") {
		t.Errorf("asked %q and said: %s", asked, said)
	}
}

func TestWaitingForAnIdleMember(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		busy := show.Work{Held: 1, IDs: []string{"a"}, Cordoned: true}
		start := time.Now()
		wait := func(timeout time.Duration, later show.Work) error {
			start = time.Now()
			return (&app{out: io.Discard, err: io.Discard}).awaitIdle(t.Context(), "demo-1", busy, timeout, func(context.Context) (show.Work, error) {
				if time.Since(start) < time.Minute {
					return show.Work{}, errors.New("no leader")
				}
				return later, nil
			})
		}
		if err := wait(0, show.Work{Cordoned: true}); err != nil || time.Since(start) < time.Minute {
			t.Errorf("got %v after %s", err, time.Since(start))
		}
		expectProblem(t, wait(time.Hour, busy), problem.TimedOut, "still holds a")
		expectProblem(t, wait(0, show.Work{}), problem.Failed, "The cordon of demo-1 has ended")
	})
}
