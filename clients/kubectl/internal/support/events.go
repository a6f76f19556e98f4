package support

import (
	"strings"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

// EventMessage returns an Event's message, unless it may quote a user's template. The kubelet quotes the commands of
// probes and hooks, and an admission policy may quote any part of a pod that it refuses.
func EventMessage(reason, fieldPath, message string) string {
	usersContainer := fieldPath != "" && !strings.HasSuffix(fieldPath, "{"+cluster.AgentContainer+"}")
	if usersContainer || reason == "FailedCreate" || reason == "FailedUpdate" {
		return removed
	}
	return message
}
