package doctor

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/show"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// unreachable makes the others lose a member on every port.
func unreachable(f *Facts, ordinal int) {
	for _, agent := range f.Agents {
		for i := range agent.Reach {
			if agent.Reach[i].NodeID == f.Agents[ordinal].Member {
				agent.Reach[i].Port, agent.Swim[ordinal].State = "silent", "FAILED"
			}
		}
	}
}

func down(f *Facts, ordinal int) {
	unreachable(f, ordinal)
	f.Snapshot.Pods[ordinal].AgentReady = true
	f.Agents[ordinal] = cluster.Agent{Member: f.Agents[ordinal].Member, Problem: "It timed out"}
}

func isolated(f *Facts) {
	unreachable(f, 1)
	agent := &f.Agents[1]
	agent.Status.Peers, agent.Swim, agent.Reach, agent.Status.SwimRaft.Raft.Available = nil, nil, nil, false
}

func unscheduled(reasons string) func(*Facts) {
	return func(f *Facts) {
		unreachable(f, 1)
		f.Agents = slices.Delete(f.Agents, 1, 2)
		f.Snapshot.Pods[1] = cluster.Pod{Name: "demo-1", Trouble: reasons}
	}
}

func exited(container string, code int32, reason string) func(*Facts) {
	return func(f *Facts) {
		if container == cluster.AgentContainer {
			down(f, 1)
		}
		end := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Reason: reason, FinishedAt: metav1.NewTime(now)}}
		f.Snapshot.Pods[1] = cluster.DescribePod(&corev1.Pod{
			Name:   "demo-1",
			Spec:   corev1.PodSpec{NodeName: "b"},
			Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: container, RestartCount: 3, LastTerminationState: end}}},
		})
	}
}

func blamesAPort(f Finding) bool {
	return f.Level == Trouble && (strings.HasPrefix(f.Subject, "TCP") || strings.HasPrefix(f.Subject, "UDP"))
}

func TestTheCauseComesFirstAndNoOpenPortIsBlamed(t *testing.T) {
	for _, c := range []struct {
		name, subject, advice string
		from                  int
		breaks                func(*Facts)
	}{
		{"a node has just died", "agents", "describe node b", 0, func(f *Facts) { down(f, 1) }},
		{"a dead node", "nodes", "kubectl delete node b", 0, func(f *Facts) { down(f, 1); f.Nodes["b"] = Node{Trouble: []string{NotReady}} }},
		{"a deleted node", "nodes", "replaces its pods", 0, func(f *Facts) { down(f, 1); delete(f.Nodes, "b") }},
		{"a dead node that is hidden", "agents", "node is down", 0, func(f *Facts) { down(f, 1); f.Nodes, f.NodesHidden = nil, "no right" }},
		{"two dead nodes", "agents", "(b, c)", 0, func(f *Facts) {
			down(f, 1)
			down(f, 2)
			last := &f.Agents[0].Status
			last.Peers, last.SwimRaft.Swim.Available, last.SwimRaft.Raft.Available = nil, false, false
		}},
		{"a lost volume", "pods", "volume is gone", 0, unscheduled("2 node(s) had volume node affinity conflict")},
		{"no room", "pods", "add one", 0, unscheduled("3 Insufficient cpu")},
		{"no room at the volume", "pods", "room on the node of its volume", 0, unscheduled("1 Too many pods, 2 node(s) didn't match PersistentVolume's node affinity")},
		{"DNS", "DNS or network", "DNS", 0, isolated},
		{"DNS after a kill", "DNS or network", "DNS", 0, func(f *Facts) { isolated(f); f.Snapshot.Pods[0].OutOfMemory = now.Add(-time.Minute) }},
		{"the agent's limit", "pods", raiseAgentMemory, 0, exited(cluster.AgentContainer, 137, "OOMKilled")},
		{"the agent's heap", "pods", raiseAgentMemory, 0, exited(cluster.AgentContainer, 3, "Error")},
		{"a kill that the kubelet has yet to report", "memory", raiseAgentMemory, 0, func(f *Facts) {
			down(f, 1)
			f.Agents[1].Problem, f.Snapshot.Pods[1].OutOfMemory = cluster.NotListening, now.Add(-time.Minute)
		}},
		{"a crash", "pods", "kubectl logs -n default demo-1 -c app", 0, exited("app", 3, "Error")},
		{"an adopted application's limit", "pods", "limit in StatefulSet web", 0, func(f *Facts) {
			exited("app", 137, "OOMKilled")(f)
			f.Snapshot.Resource.Spec.WorkloadRef = &cluster.WorkloadRef{Name: "web"}
		}},
		{"UDP", "UDP 7947", "Open UDP 7947", 1, func(f *Facts) { f.Agents[1].Status.SwimRaft.Swim.Available = false }},
		{"TCP is rejected everywhere", "TCP 4321", "Open TCP 4321", 3, func(f *Facts) {
			for i := range f.Agents {
				raft, reach := &f.Agents[i].Status.SwimRaft.Raft, f.Agents[i].Reach
				reach[0].Port, reach[1].Port = "closed", "closed"
				raft.Available, raft.Links.Unreached = false, []string{reach[0].NodeID, reach[1].NodeID}
			}
		}},
	} {
		for stage := c.from; stage <= cluster.LastStage; stage++ {
			t.Run(fmt.Sprintf("%s at stage %d", c.name, stage), func(t *testing.T) {
				facts := healthy(t, stage)
				facts.Snapshot.Resource.Status.Conditions = []cluster.Condition{{Type: "Degraded", Status: "True", Message: "A symptom."}}
				c.breaks(&facts)
				findings := Examine(facts)
				first := findings[0]
				if first.Level != Trouble || first.Subject != c.subject || !strings.Contains(first.Do, c.advice) || slices.ContainsFunc(findings[1:], blamesAPort) {
					t.Error(Draw("demo", stage, findings, text.Screen{}))
				}
			})
		}
	}
}

func TestAnAgentThatIsStillJoiningBlamesNeitherDNSNorAPort(t *testing.T) {
	facts := healthy(t, 2)
	isolated(&facts)
	facts.Agents[1].Status.UptimeSeconds = 1
	if findings := Examine(facts); !Fit(findings, 4) {
		t.Errorf("got %+v", findings)
	}
}

func TestACrashLoopIsAWarningWhileItsPodIsReady(t *testing.T) {
	facts := healthy(t, 4)
	facts.Snapshot.Pods[1].Exits = []cluster.Exit{{Container: "app", Code: 1, At: now, Restarts: 4, Running: true, Ready: true}}
	findings := Examine(facts)
	if drawn := Draw("demo", 4, findings, text.Screen{}); !Fit(findings, 4) || !strings.Contains(drawn, "demo-1 -c app --previous") {
		t.Error(drawn)
	}
}

func TestWhyNamesDNS(t *testing.T) {
	facts := healthy(t, 4)
	isolated(&facts)
	r := facts.Snapshot.Resource
	why := show.Explain(show.Inquiry{Resource: r, Member: "demo-1", Pod: &facts.Snapshot.Pods[1], Answers: facts.Agents})
	if !slices.Equal(why.Do, []string{r.IsolationAdvice()}) {
		t.Errorf("got %v", why.Do)
	}
}
