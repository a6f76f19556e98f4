package cluster

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestWhenAnAgentWasKilledForItsMemory(t *testing.T) {
	killed := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		name, container, reason string
		want                    time.Time
	}{
		{"the agent", AgentContainer, "OOMKilled", killed},
		{"the agent, for something else", AgentContainer, "Error", time.Time{}},
		{"a container of the user's", "worker", "OOMKilled", time.Time{}},
	} {
		t.Run(c.name, func(t *testing.T) {
			ended := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: c.reason, ExitCode: 137, FinishedAt: metav1.NewTime(killed)}}
			pod := &corev1.Pod{Status: corev1.PodStatus{ContainerStatuses: []corev1.ContainerStatus{{Name: c.container, Ready: true, LastTerminationState: ended}}}}
			if got := DescribePod(pod).OutOfMemory; !got.Equal(c.want) {
				t.Errorf("got %v", got)
			}
		})
	}
}

func TestAnAgentIsReadyBesideAWorkloadThatIsNot(t *testing.T) {
	pod := DescribePod(&corev1.Pod{Status: corev1.PodStatus{
		InitContainerStatuses: []corev1.ContainerStatus{{Name: AgentContainer, Ready: true}},
		ContainerStatuses:     []corev1.ContainerStatus{{Name: "worker"}},
	}})
	if pod.Ready || !pod.AgentReady {
		t.Errorf("got %+v", pod)
	}
}
