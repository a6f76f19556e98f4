package show

import (
	"strings"
	"testing"

	"ringrift.io/kubectl-ringrift/internal/text"
)

const suspended = `{
  "metadata": {"name": "demo", "namespace": "default"},
  "spec": {"stage": 4, "replicas": 1, "consensus": {"mode": "bully"}},
  "status": {
    "phase": "Stable", "stage": 4, "membership": {"alive": 1, "mode": "swim"}, "consensus": {"mode": "bully", "leader": "demo-0", "source": "bully"},
    "suspension": {"since": "2026-01-02T11:00:00Z", "cause": "Mode", "pending": 40, "copies": [{"pod": "demo-0"}], "busy": [{"pod": "demo-0", "work": "a", "held": 2}]},
    "work": {"draining": [{"pod": "demo-0", "reason": "NodeDrain", "work": "a", "held": 2, "deadline": "2026-01-02T23:00:00Z"}]},
    "conditions": [{"type": "QueueSuspended", "status": "True", "reason": "Mode", "message": "Remove consensus.mode."}]}}`

func TestStatusOfASuspendedQueueAndAHeldDrain(t *testing.T) {
	seen := Snapshot{Resource: resource(t, suspended), Pods: pods("demo-0"), Now: now}
	compare(t, Status(seen, text.Screen{Width: 120}), `
demo in namespace default: stage 4, Stable, queue suspended
├─ stages (overridden by the spec: membership unset, consensus bully)
│  ├─ ● 4  SWIM                Bully  running
│  ├─ ○ 3  SWIM                Bully
│  ├─ ○ 2  SWIM                Bully
│  ├─ ○ 1  SWIM, else polling  Bully
│  └─ ○ 0  polling             Bully
├─ needs attention
│  └─ QueueSuspended (Mode): Remove consensus.mode.
├─ queue suspended for 1 h (Mode); waiting items: 40, busy pods: 1
│  ├─ Raft's log is on demo-0
│  └─ demo-0  was running a and 1 more
├─ members draining: 1
│  └─ demo-0  node drain  waits for a and 1 more, for at most 11 h more (until 2026-01-02T23:00:00Z)
├─ leader demo-0, epoch 0, elected by bully
└─ members: 1 of 1 alive
   └─ demo-0  ready  leads  node-0
`)
	if Summarize(seen).Troubled() {
		t.Error("a suspension is no trouble")
	}
}

func TestAQueueThatIsNotSuspendedNeedsNoAttention(t *testing.T) {
	r := resource(t, strings.Replace(suspended, `"status": "True"`, `"status": "False"`, 1))
	if found := Summarize(Snapshot{Resource: r, Now: now}).Attention; len(found) > 0 {
		t.Errorf("got %v", found)
	}
}

func TestAStageThatWasReachedNamesPinnedModes(t *testing.T) {
	if words := ChangeTo(4, resource(t, suspended)).Words; !strings.Contains(words, "consensus is bully") {
		t.Errorf("got %q", words)
	}
}
