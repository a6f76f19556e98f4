package cluster

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// heapExhausted is the exit code of Java's ExitOnOutOfMemoryError, which the agent's image sets.
const heapExhausted = 3

// Exit is how a container ended last, and what it does now.
type Exit struct {
	Container   string
	Code        int32
	At          time.Time
	OutOfMemory bool
	Restarts    int32
	Running     bool
	Ready       bool
}

func lastExit(container *corev1.ContainerStatus) (Exit, bool) {
	end := cmp.Or(container.State.Terminated, container.LastTerminationState.Terminated)
	// A reboot of the node leaves the reason Unknown, and an init container that has succeeded is ready.
	if end == nil || end.Reason == "Unknown" || (end.ExitCode == 0 && (container.Ready || container.RestartCount == 0)) {
		return Exit{}, false
	}
	return Exit{
		Container:   container.Name,
		Code:        end.ExitCode,
		At:          end.FinishedAt.Time,
		OutOfMemory: end.Reason == "OOMKilled" || (container.Name == AgentContainer && end.ExitCode == heapExhausted),
		Restarts:    container.RestartCount,
		Running:     container.State.Running != nil,
		Ready:       container.Ready,
	}, true
}
