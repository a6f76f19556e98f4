package doctor

import (
	"slices"
	"strings"
	"testing"
)

func TestNamesTheFieldIfTheLeadersWorkloadIsDown(t *testing.T) {
	const crash = "container w exited with code 1 (Error)"
	for _, c := range []struct{ leader, needs, trouble, want string }{
		{"demo-1", "", crash, "only to a pod whose workload works"},
		{"demo-1", "Agent", crash, "set spec.consensus.leaderNeeds: RunningWorkload"},
		{"demo-1", "RunningWorkload", "", "set spec.consensus.leaderNeeds: ReadyWorkload"},
		{"demo-1", "RunningWorkload", crash, "only to a pod whose workload works"},
		{"demo-0", "", crash, ""},
	} {
		facts := healthy(t, 0)
		facts.Snapshot.Resource.Status.Consensus.Leader = c.leader
		facts.Snapshot.Resource.Spec.Consensus.LeaderNeeds = c.needs
		pod := &facts.Snapshot.Pods[1]
		pod.Ready, pod.AgentReady, pod.Trouble = false, true, c.trouble
		findings := Examine(facts)
		at := slices.IndexFunc(findings, func(f Finding) bool { return f.Subject == "leader" })
		if (at >= 0) != (c.want != "") || (at >= 0 && !strings.Contains(findings[at].Do, c.want)) {
			t.Errorf("%+v: %+v", c, findings)
		}
	}
}

func TestReportsALeaderWhoseProgramIsSilentInAReadyPod(t *testing.T) {
	for program, want := range map[string]bool{"silent": true, "asking": false, "none": false} {
		facts := healthy(t, 0)
		facts.Snapshot.Resource.Status.Consensus.Leader = "demo-1"
		pod := &facts.Snapshot.Pods[1]
		pod.Ready, pod.AgentReady = true, true
		facts.Agents[1].Status.Lead.Program = program
		if slices.ContainsFunc(Examine(facts), func(f Finding) bool { return f.Subject == "leader" }) != want {
			t.Errorf("%s: want a finding: %t", program, want)
		}
	}
}
