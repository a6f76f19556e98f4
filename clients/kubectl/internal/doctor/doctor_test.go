package doctor

import (
	"encoding/json"
	"strings"
	"testing"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/show"
	"ringrift.io/kubectl-ringrift/internal/text"
)

var now = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)

const demo = `{
  "metadata": {"name": "demo", "namespace": "default", "generation": 1},
  "spec": {"stage": 0, "replicas": 3, "ports": {"http": 8770, "swim": 7947, "raft": 4321}, "rollout": {"soak": "0s"}, "storage": {"size": "1Gi"}},
  "status": {"observedGeneration": 1, "phase": "Stable", "stage": 0, "consensus": {"leader": "demo-2", "voters": ["demo-0", "demo-1", "demo-2"]}}}`

// healthy is a cluster of three at a stage, SWIM and Raft running where that stage has them.
func healthy(t *testing.T, stage int) Facts {
	t.Helper()
	var r cluster.Resource
	if err := json.Unmarshal([]byte(demo), &r); err != nil {
		t.Fatal(err)
	}
	r.Spec.Stage, r.Status.Stage = stage, &stage
	r.Status.Drills.Rollback = &cluster.Drill{Phase: "Passed", Finished: &now, Stage: stage, To: new(int), Members: 3}
	facts := Facts{Snapshot: show.Snapshot{Resource: &r, Now: now}, Stage: stage, Nodes: map[string]Node{}}
	for i, member := range r.Members(nil) {
		node := string(rune('a' + i))
		facts.Snapshot.Pods = append(facts.Snapshot.Pods, cluster.Pod{Name: member, Node: node, Ready: true, MemoryLimit: 256 << 20})
		facts.Nodes[node] = Node{Zone: "zone-" + node}
		agent := cluster.Agent{Member: member, AskedAt: now, Metrics: map[string]float64{}}
		agent.Status.Version = "0.1.0"
		agent.Status.ProtectReads = true
		agent.Status.Time = now
		agent.Status.UptimeSeconds = 3600
		for _, other := range r.Members(nil) {
			agent.Swim = append(agent.Swim, cluster.Member{NodeID: other, State: "ALIVE"})
			if other != member {
				agent.Status.Peers = append(agent.Status.Peers, cluster.Member{NodeID: other, State: "ALIVE"})
				agent.Reach = append(agent.Reach, cluster.Reach{NodeID: other, Port: map[bool]string{true: "open", false: "closed"}[stage > 2]})
			}
		}
		agent.Status.SwimRaft.Swim.Enabled, agent.Status.SwimRaft.Swim.Available = stage > 0, stage > 0
		agent.Status.SwimRaft.Raft.Enabled, agent.Status.SwimRaft.Raft.Available = stage > 2, stage > 2
		agent.Status.SwimRaft.Raft.Leader = "demo-2"
		facts.Agents = append(facts.Agents, agent)
	}
	return facts
}

func TestMappedFilesThatFillTheLimitAreNoFinding(t *testing.T) {
	facts := healthy(t, 4)
	facts.Agents[1].Metrics["ringrift_process_resident_memory_bytes"] = 258 << 20
	if got := Draw("demo", 4, Examine(facts), text.Screen{}); !strings.Contains(got, "✓ memory") || strings.Contains(got, raiseAgentMemory) {
		t.Errorf("got\n%s", got)
	}
}

func TestAHealthyClusterAtStageZero(t *testing.T) {
	facts := healthy(t, 0)
	got := Draw("demo", 0, Examine(facts), text.Screen{})
	want := `demo: no blockers found for stage 0
├─ ✓ conditions: The resource's conditions report no problems.
├─ ✓ agents: 3 of 3 agents answer.
├─ ✓ clocks: The nodes' clocks are within a minute of each other.
├─ ✓ nodes: No node in use has memory, disk or PID pressure.
├─ ✓ memory: Each agent may use at least 256 MiB.
├─ ? UDP 7947 (from stage 1 on): Not tested: SWIM is not running on demo-0, demo-1, demo-2.
│  └─ Run kubectl ringrift doctor -n default demo --shadow to test it in shadow mode for a minute.
├─ ✓ voters (from stage 3 on): 3 voters on 3 nodes in 3 zones.
├─ ✓ TCP 4321 (from stage 3 on): No traffic is dropped between the voters. A firewall that rejects connections is only detected once Raft runs.
├─ ✓ disks (from stage 3 on): Each agent has a volume of 1Gi.
└─ ✓ reads (from stage 3 on): Other pods need the credential to read the replicated state.
`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

// Each trouble is found, by itself, in a cluster that is healthy but for it.
func TestFindings(t *testing.T) {
	for _, c := range []struct {
		name, subject string
		level         Level
		words         string
		breaks        func(*Facts)
	}{
		{"UDP between two", "UDP 7947", Trouble, "demo-0 and demo-2", func(f *Facts) {
			f.Agents[0].Swim[2].UDPUnreachable = true
		}},
		{"UDP between two, from the start", "UDP 7947", Trouble, "between demo-1 and demo-2.", func(f *Facts) {
			f.Agents[2].Swim = f.Agents[2].Swim[:1]
		}},
		{"no gossip", "UDP 7947", Trouble, "Gossip is unavailable: demo-1 no packet came for 5 s", func(f *Facts) {
			f.Agents[1].Status.SwimRaft.Swim.Available = false
			f.Agents[1].Status.Fallback.Membership.Reason = "no packet came for 5 s"
		}},
		{"Raft's port", "TCP 4321", Trouble, "demo-1: TCP port 4321 cannot be bound", func(f *Facts) {
			f.Agents[1].Status.SwimRaft.Raft.Available = false
			f.Agents[1].Status.SwimRaft.Raft.Message = "TCP port 4321 cannot be bound"
		}},
		{"Raft's port between two", "TCP 4321", Trouble, "from demo-0 to demo-2.", func(f *Facts) { f.Agents[0].Reach[1].Port = "silent" }},
		{"Raft's port rejected", "TCP 4321", Trouble, "from demo-0 to demo-2.", func(f *Facts) { f.Agents[0].Reach[1].Port = "closed" }},
		{"Raft's port open and mute", "TCP 4321", Trouble, "from demo-0 to demo-1.", func(f *Facts) {
			f.Agents[0].Status.SwimRaft.Raft.Links.Unreached = []string{"demo-1"}
		}},
		{"Raft's port not tried", "TCP 4321", Unknown, "not all pairs were tested", func(f *Facts) { f.Agents[0].Reach = nil }},
		{"Raft apart", "TCP 4321", Trouble, "different Raft leaders", func(f *Facts) { f.Agents[1].Status.SwimRaft.Raft.Leader = "demo-1" }},
		{"clock", "clocks", Trouble, "demo-1 5 min ahead", func(f *Facts) { f.Agents[1].Status.Time = now.Add(5 * time.Minute) }},
		{"clock now", "clocks", Trouble, "demo-1 5 min behind", func(f *Facts) { f.Agents[1].Metrics["ringrift_state_clock_ahead_seconds"] = -300 }},
		{"an agent is silent", "agents", Trouble, "2 of 3 agents answer. it does not answer", func(f *Facts) {
			f.Agents[1] = cluster.Agent{Member: "demo-1", Problem: "it does not answer"}
		}},
		{"an older agent", "versions", Warning, "demo-1 run 0.12.0", func(f *Facts) {
			f.Snapshot.Resource.Status.Conditions = []cluster.Condition{{Type: "AgentsCurrent", Status: "False", Reason: "OlderAgents", Message: "The agents of demo-1 run 0.12.0."}}
		}},
		{"agents that are too old", "versions", Trouble, "the agent of 0.10.0", func(f *Facts) {
			f.Snapshot.Resource.Status.Conditions = []cluster.Condition{{Type: "AgentsCurrent", Status: "False", Reason: "TooOld", Message: "Set the agent of 0.10.0 first."}}
		}},
		{"a node without disk", "nodes", Trouble, "b: DiskPressure", func(f *Facts) { f.Nodes["b"] = Node{Trouble: []string{"DiskPressure"}} }},
		{"nodes hidden", "nodes", Unknown, "no right", func(f *Facts) { f.Nodes, f.NodesHidden = nil, "no right" }},
		{"voters on one node", "voters", Warning, "one node, a (demo-0, demo-1)", func(f *Facts) { f.Snapshot.Pods[1].Node = "a" }},
		{"voters in one zone", "voters", Warning, "one zone, zone-a (demo-0, demo-1)", func(f *Facts) { f.Nodes["b"] = Node{Zone: "zone-a"} }},
		{"a voter is away", "voters", Trouble, "no ready pod: demo-1.", func(f *Facts) { f.Snapshot.Pods[1].Ready = false }},
		{"little room without Raft", "disks", Trouble, "demo-1 has 12 MiB left (short)", func(f *Facts) {
			f.Agents[1].Status.SwimRaft.Raft.Disk = nil
			f.Agents[1].Status.Disk = &cluster.Disk{Room: "short", FreeBytes: 12 << 20}
		}},
		{"a disk refuses", "disks", Trouble, "Repair demo-1.", func(f *Facts) {
			f.Agents[1].Status.DiskProblem = "read-only"
			f.Agents[1].Status.Faults = []cluster.Fault{{Kind: "slow-disk", Member: "demo-1", Message: "Repair demo-1."}}
		}},
		{"no storage", "disks", Warning, "no keys, work or locks may be added", func(f *Facts) { f.Snapshot.Resource.Spec.Storage = nil }},
		{"small storage", "disks", Warning, "100Mi may be too small", func(f *Facts) { f.Snapshot.Resource.Spec.Storage.Size = "100Mi" }},
		{"a limit of its own", "memory", Warning, "demo-1 has a limit of 78 MiB", func(f *Facts) {
			f.Snapshot.Pods[1].MemoryLimit = 78 << 20
		}},
		{"killed for its memory", "memory", Trouble, "were killed in the last hour: demo-1 (256 MiB)", func(f *Facts) {
			f.Snapshot.Pods[1].OutOfMemory = f.Snapshot.Now.Add(-time.Minute)
		}},
		{"a low limit", "memory", Warning, "may need 192 MiB", func(f *Facts) {
			for i := range f.Snapshot.Pods {
				f.Snapshot.Pods[i].MemoryLimit = 128 << 20
			}
		}},
		{"held", "pause", Trouble, "Roll-outs are paused", func(f *Facts) {
			f.Snapshot.Resource.Annotations = map[string]string{cluster.RolloutAnnotation: "pause for the night"}
		}},
		{"modes", "modes", Warning, `membership.mode "http"`, func(f *Facts) { f.Snapshot.Resource.Spec.Membership.Mode = "http" }},
	} {
		t.Run(c.name, func(t *testing.T) {
			facts := healthy(t, 4)
			for _, f := range Examine(facts) {
				if f.Level != Good {
					t.Fatalf("not healthy before: %+v", f)
				}
			}
			c.breaks(&facts)
			findings := Examine(facts)
			var bad []Finding
			for _, f := range findings {
				if f.Level != Good {
					bad = append(bad, f)
				}
			}
			if len(bad) != 1 || bad[0].Subject != c.subject || bad[0].Level != c.level || !strings.Contains(bad[0].Words, c.words) {
				t.Errorf("got %+v", bad)
			}
			if Fit(findings, 4) != (c.level != Trouble) {
				t.Errorf("fit: %t", Fit(findings, 4))
			}
		})
	}
}

func TestAStandbyIsAVoterLikeAnother(t *testing.T) {
	facts := healthy(t, 4)
	facts.Snapshot.Pods[1].Ready, facts.Snapshot.Pods[1].AgentReady = false, true
	if Fit(Examine(facts), 4) {
		t.Error("fit, though the operator waits for that pod")
	}
	facts.Snapshot.Resource.Spec.AwaitReadiness = new(bool)
	if findings := Examine(facts); !Fit(findings, 4) {
		t.Errorf("got %+v", findings)
	}
	facts.Snapshot.Pods[1].AgentReady = false
	if Fit(Examine(facts), 4) {
		t.Error("fit, though an agent is not ready")
	}
}

func TestWhatMattersLaterKeepsNobodyFromAnEarlierStage(t *testing.T) {
	facts := healthy(t, 2)
	facts.Snapshot.Pods[1].Ready = false
	findings := Examine(facts)
	if !Fit(findings, 2) || Fit(findings, 3) {
		t.Errorf("got %+v", findings)
	}
}
