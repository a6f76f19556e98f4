package cluster

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// Pod is a member's pod in words.
type Pod struct {
	Name string `json:"name"`
	UID  string `json:"-"`
	// Cluster is the name of its RingRiftCluster.
	Cluster string `json:"-"`
	InPool  bool   `json:"-"`
	Node    string `json:"node,omitempty"`
	Ready   bool   `json:"ready"`
	Ending  bool   `json:"ending,omitempty"`
	// Labels are what disruption budgets select by.
	Labels map[string]string `json:"-"`
	// AgentReady is true also beside a workload that is not.
	AgentReady bool `json:"-"`
	// AgentIsRoot is true if the agent's container has the user 0.
	AgentIsRoot bool `json:"-"`
	// HasClaims is true if the pod may have a disk that is attached to its node.
	HasClaims bool `json:"-"`
	// Trouble says in a clause why it is not ready, where Kubernetes knows.
	Trouble string `json:"trouble,omitempty"`
	// MemoryLimit of the agent's container in bytes; 0 where there is none.
	MemoryLimit int64 `json:"-"`
	// OutOfMemory is when the agent ran out of memory, if that is how it ended last.
	OutOfMemory time.Time `json:"-"`
	// Exits has the last exit of each container that has failed or restarted, the agent's before the application's.
	Exits []Exit `json:"-"`
}

// DescribePod says how a pod stands.
func DescribePod(pod *corev1.Pod) Pod {
	described := Pod{Name: pod.Name, UID: string(pod.UID), Cluster: cmp.Or(pod.Labels[Label], pod.Labels[PoolOfLabel]), Node: pod.Spec.NodeName, Ending: pod.DeletionTimestamp != nil}
	described.Labels = pod.Labels
	described.HasClaims = slices.ContainsFunc(pod.Spec.Volumes, func(volume corev1.Volume) bool { return volume.PersistentVolumeClaim != nil })
	described.InPool = pod.Labels[PoolOfLabel] != ""
	for _, container := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if container.Name == AgentContainer {
			described.MemoryLimit = container.Resources.Limits.Memory().Value()
			ids := container.SecurityContext
			described.AgentIsRoot = ids != nil && ids.RunAsUser != nil && *ids.RunAsUser == 0
		}
	}
	for _, container := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if container.Name == AgentContainer {
			described.AgentReady = container.Ready
		}
		if exit, found := lastExit(&container); found {
			described.Exits = append(described.Exits, exit)
			if exit.OutOfMemory && container.Name == AgentContainer {
				described.OutOfMemory = exit.At
			}
		}
	}
	for _, condition := range pod.Status.Conditions {
		switch {
		case condition.Type == corev1.PodReady && condition.Status == corev1.ConditionTrue:
			described.Ready = true
		case condition.Type == corev1.PodScheduled && condition.Status == corev1.ConditionFalse:
			reasons, _, _ := strings.Cut(condition.Message, " preemption:")
			described.Trouble = because("it cannot be scheduled", strings.TrimSuffix(reasons, ","))
		}
	}
	if described.Ready || described.Trouble != "" {
		return described
	}
	if pod.Status.Reason != "" {
		described.Trouble = because(pod.Status.Reason, pod.Status.Message)
		return described
	}
	for _, container := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if words := containerTrouble(&container); words != "" {
			described.Trouble = words
			break
		}
	}
	return described
}

// containerTrouble says why a container does not work; empty where it does, or merely begins.
func containerTrouble(container *corev1.ContainerStatus) string {
	if container.Ready {
		return ""
	}
	for _, state := range []corev1.ContainerState{container.State, container.LastTerminationState} {
		if end := state.Terminated; end != nil && end.ExitCode != 0 {
			return because(fmt.Sprintf("container %s exited with code %d (%s)", container.Name, end.ExitCode, end.Reason), end.Message)
		}
	}
	if waiting := container.State.Waiting; waiting != nil && waiting.Reason != "ContainerCreating" && waiting.Reason != "PodInitializing" {
		return because(fmt.Sprintf("container %s is waiting (%s)", container.Name, waiting.Reason), waiting.Message)
	}
	return ""
}

func because(what, why string) string {
	why, _, _ = strings.Cut(strings.TrimSpace(why), "\n")
	if why == "" {
		return what
	}
	return what + ": " + why
}
