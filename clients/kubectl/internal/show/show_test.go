package show

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

var now = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)

// resource reads a RingRiftCluster as the API server sends it.
func resource(t *testing.T, document string) *cluster.Resource {
	t.Helper()
	var r cluster.Resource
	if err := json.Unmarshal([]byte(document), &r); err != nil {
		t.Fatal(err)
	}
	return &r
}

func pods(names ...string) []cluster.Pod {
	var pods []cluster.Pod
	for _, name := range names {
		pods = append(pods, cluster.Pod{Name: name, Node: "node-" + name[len(name)-1:], Ready: true})
	}
	return pods
}

func compare(t *testing.T, got, want string) {
	t.Helper()
	if want = strings.TrimPrefix(want, "\n"); got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

const walking = `{
  "metadata": {"name": "demo", "namespace": "default", "generation": 4, "creationTimestamp": "2026-01-01T12:00:00Z"},
  "spec": {"stage": 4, "replicas": 3, "rollout": {"soak": "24h", "verify": "30s", "progressDeadline": "10m"}},
  "status": {
    "observedGeneration": 4, "phase": "Canary", "stage": 2, "lastGoodStage": 2,
    "rollout": {"direction": "Up", "from": 2, "to": 3, "step": 1, "message": "stage 3, prepare (step 1 of 2): Raft is not available on demo-1: TCP port 4321 cannot be bound",
      "stepSince": "2026-01-02T11:58:00.123Z", "failingSince": "2026-01-02T11:59:48Z", "waitingFor": ["RaftAvailable"],
      "passing": ["Acknowledged", "Modes", "NoFallback"]},
    "membership": {"alive": 3, "members": 3},
    "consensus": {"leader": "demo-2", "epoch": 7, "source": "bully", "voters": ["demo-0", "demo-1", "demo-2"]},
    "conditions": [
      {"type": "Ready", "status": "True", "reason": "AllMembersReady", "message": "All 3 members are ready in stage 2."},
      {"type": "DataDurable", "status": "False", "reason": "NoStorage", "message": "spec.storage is not set."},
      {"type": "AgentsCurrent", "status": "False", "reason": "OlderAgents", "message": "The agents of demo-0 run 0.10.0."}]}}`

func TestStatusOfAWalk(t *testing.T) {
	seen := Snapshot{Resource: resource(t, walking), Pods: pods("demo-0", "demo-1", "demo-2"), Now: now}
	compare(t, Status(seen, text.Screen{Width: 100}), `
demo in namespace default: stage 2 -> 4, Canary
├─ stages
│  ├─ ○ 4  SWIM                Raft              target
│  ├─ ◐ 3  SWIM                Raft, else Bully  next
│  │  ├─ stage 3, prepare (step 1 of 2): Raft is not available on demo-1: TCP port 4321 cannot be
│  │  │    bound
│  │  ├─ ███░░░░░░░░░░░░░░░░░ this step for 1 min 59 s of 10 min
│  │  ├─ a gate has been failing for 12 s
│  │  ├─ … waiting for gates: RaftAvailable
│  │  └─ ✓ gates passing: Acknowledged, Modes, NoFallback
│  ├─ ● 2  SWIM                Bully             running
│  ├─ ○ 1  SWIM, else polling  Bully
│  └─ ○ 0  polling             Bully
├─ needs attention
│  └─ AgentsCurrent (OlderAgents): The agents of demo-0 run 0.10.0.
├─ leader demo-2, epoch 7, elected by bully; Raft voters: demo-0, demo-1, demo-2
└─ members: 3 of 3 alive
   ├─ demo-0  ready  votes  node-0
   ├─ demo-1  ready  votes  node-1
   └─ demo-2  ready  leads  node-2
`)
}

const resting = `{
  "metadata": {"name": "big", "namespace": "default", "generation": 1, "creationTimestamp": "2026-01-01T12:00:00Z"},
  "spec": {"stage": 4, "replicas": 40},
  "status": {
    "observedGeneration": 1, "phase": "Stable", "stage": 4, "history": [{"stage": 4, "finished": "2026-01-02T09:55:00.5Z"}], "rollout": {"message": "at stage 4"},
    "membership": {"alive": 39, "members": 40, "failed": 1},
    "consensus": {"leader": "big-1", "epoch": 7, "source": "raft", "voters": ["big-0", "big-1", "big-2"]}}}`

func TestStatusFitsTheTerminal(t *testing.T) {
	r := resource(t, resting)
	var names []string
	for i := range 40 {
		if i != 17 {
			names = append(names, r.Members(nil)[i])
		}
	}
	seen := Snapshot{Resource: r, Pods: pods(names...), Now: now, States: map[string]string{"big-17": "FAILED", "big-1": "ALIVE"}}
	got := Status(seen, text.Screen{Width: 100, Height: 16})
	compare(t, got, `
big in namespace default: stage 4, Stable
├─ stages
│  ├─ ● 4  SWIM                Raft              running for 2 h 4 min
│  ├─ ○ 3  SWIM                Raft, else Bully
│  ├─ ○ 2  SWIM                Bully
│  ├─ ○ 1  SWIM, else polling  Bully
│  └─ ○ 0  polling             Bully
├─ leader big-1, epoch 7, elected by raft; Raft voters: big-0, big-1, big-2
└─ members: 39 of 40 alive, 1 failed
   ├─ big-0   ready           votes  node-0
   ├─ big-1   ready   alive   leads  node-1
   ├─ big-2   ready           votes  node-2
   ├─ big-3   ready                  node-3
   ├─ big-17  no pod  failed
   └─ and 35 more, 35 of them ready
`)
}

func TestStatusShowsWorkAndCordons(t *testing.T) {
	seen := Snapshot{Resource: resource(t, walking), Pods: pods("demo-0", "demo-1", "demo-2"), Now: now}
	err := json.Unmarshal([]byte(`[
	  {"node_id": "demo-0", "cordons": [{"owner": "kubectl/7", "reason": "bad GPU"}], "held": 0, "held_since": null},
	  {"node_id": "demo-1", "held": 3, "held_since": "2026-01-02T11:55:00Z", "work": [{"work_id": "a"}, {"work_id": "b"}]},
	  {"node_id": "laptop", "held": 1, "held_since": "2026-01-02T11:59:58Z", "work": [{"work_id": "c"}]}]`), &seen.Work)
	if err != nil {
		t.Fatal(err)
	}
	_, got, _ := strings.Cut(Status(seen, text.Screen{}), "demo-1, demo-2\n")
	compare(t, got, `
├─ members: 3 of 3 alive, 1 with work, 1 cordoned
│  ├─ demo-0  ready  votes  node-0  cordoned by kubectl (bad GPU); holds no work
│  ├─ demo-1  ready  votes  node-1  holds a, b and 1 more for 5 min
│  └─ demo-2  ready  leads  node-2
└─ non-member workers: 1
   └─ laptop  holds c for 2 s
`)
	seen.Work, seen.WorkUnknown = nil, "No agent is ready."
	if got := Status(seen, text.Screen{}); !strings.HasSuffix(got, "work and cordons are not shown: No agent is ready.\n") {
		t.Errorf("got\n%s", got)
	}
}

func TestWorkThatWaitsForRoomNeedsAttention(t *testing.T) {
	var stats cluster.WorkStats
	if err := json.Unmarshal([]byte(`{"types": {"train": {"waiting_for_room": 7}, "mail": {"pending": 3}}}`), &stats); err != nil {
		t.Fatal(err)
	}
	seen := Snapshot{Resource: resource(t, resting), Now: now, WaitingForRoom: stats.WaitingForRoom()}
	if got := Status(seen, text.Screen{}); !strings.Contains(got, "so work items wait: 7 of the type train. To see why: ringrift --url kube://default/big work") {
		t.Errorf("got\n%s", got)
	}
}

func TestATerminalThatIsTooLowGetsTheTop(t *testing.T) {
	seen := Snapshot{Resource: resource(t, resting), Now: now}
	compare(t, Status(seen, text.Screen{Width: 80, Height: 5}), `
big in namespace default: stage 4, Stable
├─ stages
│  ├─ ● 4  SWIM                Raft              running for 2 h 4 min
…
`)
}

func TestARiskIsNoTrouble(t *testing.T) {
	r := resource(t, walking)
	if Summarize(Snapshot{Resource: r, Now: now}).Troubled() {
		t.Error("an older agent is no trouble")
	}
	r.Status.Conditions[0].Status = "False"
	if !Summarize(Snapshot{Resource: r, Now: now}).Troubled() {
		t.Error("it is not ready")
	}
}

func TestAClusterThatNoOperatorHasSeen(t *testing.T) {
	r := resource(t, `{"metadata": {"name": "a", "namespace": "b", "generation": 1, "creationTimestamp": "2026-01-02T11:00:00Z"}, "spec": {"stage": 0, "replicas": 1}}`)
	summary := Summarize(Snapshot{Resource: r, Now: now})
	if len(summary.Attention) != 1 || summary.Attention[0].Type != "Unseen" {
		t.Errorf("got %+v", summary.Attention)
	}
	if got := headline(summary); got != "target stage 0, not reconciled yet" {
		t.Error(got)
	}
	r.CreationTimestamp.Time = now.Add(-time.Second)
	if found := Summarize(Snapshot{Resource: r, Now: now}).Attention; len(found) != 0 {
		t.Errorf("too early: %+v", found)
	}
}

func TestChangeOfStageIsFollowedToItsEnd(t *testing.T) {
	const head = `{"metadata": {"name": "demo", "namespace": "prod", "generation": 5}, "spec": {"stage": 3}, "status": `
	for _, c := range []struct {
		status string
		want   Outcome
	}{
		{`{"observedGeneration": 4, "stage": 3}}`, Outcome{false, 0, "the operator has not reconciled the change yet"}},
		{`{"observedGeneration": 5, "stage": 2, "rollout": {"message": "stage 3 of 3 not before noon"}}}`, Outcome{false, 0, "stage 3 of 3 not before noon"}},
		{`{"observedGeneration": 5, "stage": 3, "rollout": {"direction": "Up", "message": "verifying"}}}`, Outcome{false, 0, "verifying"}},
		{`{"observedGeneration": 5, "stage": 3}}`, Outcome{true, 0, "demo runs stage 3."}},
		{`{"observedGeneration": 5, "stage": 2, "rollout": {"failedGeneration": 5, "failure": "no leader"}}}`,
			Outcome{true, 8, "Stage 3 was not reached: no leader. Run kubectl ringrift promote -n prod demo to retry."}},
		{`{"observedGeneration": 5, "stage": 2, "rollout": {"direction": "Up"}, "conditions": [{"type": "Degraded", "status": "True", "reason": "RolloutFailed", "message": "held"}]}}`,
			Outcome{true, 8, "held."}},
		{`{"observedGeneration": 5, "conditions": [{"type": "SpecAccepted", "status": "False", "message": "no voters"}]}}`, Outcome{true, 1, "no voters."}},
	} {
		if got := ChangeTo(3, resource(t, head+c.status)); got != c.want {
			t.Errorf("%s: got %+v, want %+v", c.status, got, c.want)
		}
	}
	if got := ChangeTo(2, resource(t, head+`{}}`)); !got.Done || got.Code != 1 {
		t.Errorf("somebody else has changed it: got %+v", got)
	}
}

func TestADirectiveThatStandsThereStillGetsAnotherText(t *testing.T) {
	r := resource(t, `{"status": {"rollout": {"directive": "promote"}}}`)
	if got := Directive("promote", r, "2"); got != "promote 2" {
		t.Error(got)
	}
	if got := Directive("abort", r, "2"); got != "abort" {
		t.Error(got)
	}
}

func TestWhoeverKeepsAFieldIsNamed(t *testing.T) {
	for document, want := range map[string]string{
		`{}`: "",
		`{"metadata": {"managedFields": [{"manager": "argocd", "operation": "Apply", "fieldsV1": {"f:spec": {"f:stage": {}}}}]}}`:        "argocd",
		`{"metadata": {"managedFields": [{"manager": "kubectl-edit", "operation": "Update", "fieldsV1": {"f:spec": {"f:stage": {}}}}]}}`: "",
		`{"metadata": {"managedFields": [{"manager": "argocd", "operation": "Apply", "fieldsV1": {"f:spec": {"f:replicas": {}}}}]}}`:     "",
		`{"metadata": {"annotations": {"kubectl.kubernetes.io/last-applied-configuration": "{\"spec\":{\"stage\":0}}"}}}`:                "the manifest of kubectl apply",
	} {
		if got := KeptBy(resource(t, document), "spec", "stage"); got != want {
			t.Errorf("%s: got %q, want %q", document, got, want)
		}
	}
}

func answer(member, state string) cluster.Agent {
	return cluster.Agent{Member: member, Members: []cluster.Member{{NodeID: "demo-1", State: state, Source: "swim", Since: now.Add(-3 * time.Minute)}}}
}

func TestWhyAMemberIsDead(t *testing.T) {
	r := resource(t, walking)
	r.Spec.Ports.Swim, r.Spec.Ports.HTTP = 7947, 8770
	own := answer("demo-1", "ALIVE")
	own.Members = append(own.Members, cluster.Member{NodeID: "demo-0", State: "FAILED"})
	q := Inquiry{
		Resource: r,
		Member:   "demo-1",
		Pod:      &cluster.Pod{Name: "demo-1", Node: "node-1", Ready: true},
		Answers:  []cluster.Agent{answer("demo-0", "FAILED"), own, answer("demo-2", "FAILED")},
		Events:   []Event{{At: now.Add(-time.Hour), Reason: "Started", Message: "Container\x1b[2J started"}},
		Now:      now,
	}
	if err := json.Unmarshal([]byte(`{"steps": [
		{"at": "2026-01-02T11:56:55Z", "step": "probe-failed", "by": "demo-0", "detail": "no answer to 3 others", "took_seconds": 1.2},
		{"at": "2026-01-02T11:57:00Z", "step": "failed", "by": "demo-2", "detail": "", "took_seconds": 3}]}`), &q.Answers[2].Why); err != nil {
		t.Fatal(err)
	}
	compare(t, Why(q, text.Screen{Width: 110}), `
demo-1 has been FAILED for 3 min, according to 2 of 2 agents (SWIM).
├─ Its agent answers through the API server, but the other agents cannot reach it, which suggests a network
│    problem.
├─ It cannot reach demo-0.
├─ SWIM history, reported by demo-2
│  ├─ 11:56:55  probe failed by demo-0: no answer to 3 others (took 1.2 s)
│  └─ 11:57:00  failed by demo-2 (took 3.0 s)
├─ It cannot lead: it is FAILED. demo-2 is the leader (epoch 7), and a healthy leader is not replaced.
├─ Pod events
│  └─ 1 h ago  Started  Container\x1b[2J started
└─ What to do
   └─ Open UDP 7947 and TCP 8770 between all pods of the cluster. Check NetworkPolicies and firewalls between
        nodes.
`)
}

func TestWhyAMemberDoesNotLead(t *testing.T) {
	r := resource(t, resting)
	for member, want := range map[string]string{
		"big-1": "It is the leader (epoch 7), elected by raft.",
		"big-2": "big-1 is the leader (epoch 7), and a healthy leader is not replaced. To transfer leadership: kubectl ringrift transfer -n default big --to=big-2",
		"big-9": "It cannot lead: it is not a Raft voter. The voters are big-0, big-1, big-2; set spec.consensus.voterNames to change them. big-1 is the leader (epoch 7), and a healthy leader is not replaced.",
	} {
		if got := Explain(Inquiry{Resource: r, Member: member, Now: now}).Leadership; got != want {
			t.Errorf("%s: got %s", member, got)
		}
	}
	bully := resource(t, walking)
	if got := Explain(Inquiry{Resource: bully, Member: "demo-0", Now: now}).Leadership; !strings.Contains(got, "Bully elects the voter with the highest name") {
		t.Error(got)
	}
}

func TestAMemberWithoutAPod(t *testing.T) {
	e := Explain(Inquiry{Resource: resource(t, resting), Member: "big-17", Now: now})
	if e.Verdict != "No other agent answers, so the state of big-17 is unknown." || e.Because[0] != "There is no pod big-17." {
		t.Errorf("got %+v", e)
	}
}
