package cluster

import (
	"fmt"
	"slices"
)

// joinSeconds is enough for a new agent and the others to learn each other's addresses.
const joinSeconds = 10

// IsNew says whether the agent has just started, so that others may still hold it to be down.
func (a *Agent) IsNew() bool { return a.Status.UptimeSeconds < joinSeconds }

// Isolated names the agents that hear no other agent, although another one has run long enough to be heard.
func Isolated(agents []Agent) []string {
	var isolated []string
	running := 0
	for _, agent := range agents {
		if agent.Problem != "" || agent.IsNew() {
			continue
		}
		running++
		if !slices.ContainsFunc(agent.Status.Peers, func(peer Member) bool { return peer.NodeID != agent.Member && peer.State == "ALIVE" }) {
			isolated = append(isolated, agent.Member)
		}
	}
	if running < 2 {
		return nil
	}
	slices.SortFunc(isolated, ByOrdinal)
	return isolated
}

// IsolationAdvice names both causes, because an agent's status does not tell them apart.
func (r *Resource) IsolationAdvice() string {
	return fmt.Sprintf("Check the cluster's DNS, by which a new pod finds the others, and that no NetworkPolicy blocks it. "+
		"If DNS works, check TCP %d between the pods.", r.Spec.Ports.HTTP) + r.HiddenDenyAdvice()
}

// Security holds the settings that decide whether the operator writes a NetworkPolicy.
type Security struct {
	NetworkPolicy     *bool `json:"networkPolicy"`
	OpenWorkloadPorts *bool `json:"openWorkloadPorts"`
}

// HiddenDenyAdvice is a further sentence with the way out of a deny that the operator cannot see. It is empty if the field would not help.
func (r *Resource) HiddenDenyAdvice() string {
	isFalse := func(setting *bool) bool { return setting != nil && !*setting }
	if r.Spec.WorkloadRef != nil || isFalse(r.Spec.Security.NetworkPolicy) || isFalse(r.Spec.Security.OpenWorkloadPorts) {
		return ""
	}
	return " If a policy of Cilium, Calico or an administrator denies ingress, set spec.security.openWorkloadPorts to false, " +
		"and the operator admits the agents' traffic."
}
