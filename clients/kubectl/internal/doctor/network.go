package doctor

import (
	"slices"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

func (e *examination) isolation() {
	if len(e.isolated) > 0 {
		e.findCause(0, "DNS or network", "These agents run, but hear no other agent: "+text.Names(e.isolated), e.resource.IsolationAdvice())
	}
}

// connectedAgents leaves out those that are down, stopping, isolated or still joining. They would make every port look blocked.
func (e *examination) connectedAgents() []*cluster.Agent {
	// In a cluster that has just started, nobody remembers an earlier run of a new agent.
	established := slices.ContainsFunc(e.answered, func(agent *cluster.Agent) bool { return agent.Status.UptimeSeconds > time.Minute.Seconds() })
	connected := slices.DeleteFunc(slices.Clone(e.answered), func(agent *cluster.Agent) bool {
		pod := e.pod(agent.Member)
		return pod.Ending || slices.Contains(e.isolated, agent.Member) || (agent.IsNew() && (established || !pod.AgentReady))
	})
	// The last of several members has nobody to reach.
	if len(connected) == 1 && max(len(e.Snapshot.Pods), len(e.resource.Voters())) > 1 {
		return nil
	}
	return connected
}

func (e *examination) isConnected(member string) bool {
	return slices.ContainsFunc(e.connected, func(agent *cluster.Agent) bool { return agent.Member == member })
}
