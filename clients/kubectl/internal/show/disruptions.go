package show

import (
	"fmt"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// Disruptions has a line for each group of pods that wait for the same reason.
func Disruptions(all []cluster.Disruption) []string {
	var reasons []string
	pods := map[string][]string{}
	for _, one := range all {
		reason := fmt.Sprintf("(%s, waiting for %s): %s", one.Cause, one.WaitsFor, one.Message)
		if pods[reason] == nil {
			reasons = append(reasons, reason)
		}
		pods[reason] = append(pods[reason], one.Pod)
	}
	for i, reason := range reasons {
		reasons[i] = text.Names(pods[reason]) + " " + reason
	}
	return reasons
}

func disruptionList(all []cluster.Disruption) []text.Node {
	if len(all) == 0 {
		return nil
	}
	node := text.Say("pods to replace, update or remove")
	for _, words := range Disruptions(all) {
		node = node.With(text.Say(words))
	}
	return []text.Node{node}
}
