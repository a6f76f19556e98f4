package doctor

import (
	"fmt"
	"slices"
	"strings"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// NotReady is the trouble of a node that is down, or whose kubelet does not work.
const NotReady = "not ready"

func (e *examination) isLost(name string) bool {
	node, exists := e.Nodes[name]
	return e.NodesHidden == "" && name != "" && (!exists || slices.Contains(node.Trouble, NotReady))
}

func (e *examination) lostNodes() {
	for _, name := range e.usedNodes() {
		if !e.isLost(name) {
			continue
		}
		var members []string
		hasClaims := false
		for _, pod := range e.Snapshot.Pods {
			if pod.Node == name {
				members = append(members, pod.Name)
				hasClaims = hasClaims || pod.HasClaims
			}
		}
		state, do := strings.Join(e.Nodes[name].Trouble, ", "), "Bring the node back. If it is gone for good, let its pods move: kubectl delete node "+name
		if hasClaims {
			// Without the taint, the disks stay attached for six minutes.
			do = "Bring the node back. If its machine is off, let its pods and disks move with `kubectl taint node " + name +
				" node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`. If it is gone for good, then: kubectl delete node " + name
		}
		if state == "" {
			state, do = "no such node", "Kubernetes replaces its pods in about a minute."
		}
		e.findCause(0, "nodes", fmt.Sprintf("%s: %s. It is the node of %s", name, state, text.Names(members)), do)
	}
}

// silenceAdvice is empty if Kubernetes explains every agent that does not answer. It notices a dead node only after about a minute.
func (e *examination) silenceAdvice() string {
	var nodes []string
	for _, agent := range e.Agents {
		pod := e.pod(agent.Member)
		stopped := !pod.AgentReady || strings.Contains(agent.Problem, cluster.NotListening) || (pod.Ending && e.NodesHidden == "")
		if agent.Problem != "" && !stopped && !e.isLost(pod.Node) && !slices.Contains(nodes, pod.Node) {
			nodes = append(nodes, pod.Node)
		}
	}
	if len(nodes) == 0 {
		return ""
	}
	return "Either the node is down or cut off from the API server (" + text.Names(nodes) + "), or the agent hangs or has just stopped. " +
		"Check with: kubectl describe node " + nodes[0]
}
