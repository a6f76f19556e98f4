package doctor

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

const (
	raiseAgentMemory = "Raise spec.agent.resources.limits.memory."
	// recentExit is how long an exit may explain the state of a container that runs again.
	recentExit = 5 * time.Minute
)

// These are the scheduler's words, which differ between versions of Kubernetes.
var (
	volumeElsewhere = regexp.MustCompile(`volume node affinity conflict|PersistentVolume's node affinity|\[VolumeBinding]|nodeinfo not found|by the prefilter result|are available:[ .]*$`)
	noRoom          = regexp.MustCompile(`Insufficient |Too many pods`)
)

// pod returns an empty one if the member has none.
func (e *examination) pod(member string) cluster.Pod {
	if at := slices.IndexFunc(e.Snapshot.Pods, func(p cluster.Pod) bool { return p.Name == member }); at >= 0 {
		return e.Snapshot.Pods[at]
	}
	return cluster.Pod{}
}

// pods reports why pods do not work. Those with the same problem share a finding, with the advice for the first of them.
func (e *examination) pods() {
	var problems []Finding
	affected := map[string][]string{}
	for _, pod := range e.Snapshot.Pods {
		if pod.Ready || pod.Ending || e.isLost(pod.Node) {
			continue
		}
		if words, do := e.podProblem(pod); words != "" {
			if affected[words] == nil {
				problems = append(problems, Finding{Words: words, Do: do})
			}
			affected[words] = append(affected[words], pod.Name)
		}
	}
	for _, problem := range problems {
		e.findCause(0, "pods", text.Names(affected[problem.Words])+": "+problem.Words, problem.Do)
	}
}

// podProblem leaves other problems, such as an image that cannot be pulled, to the conditions.
func (e *examination) podProblem(pod cluster.Pod) (words, do string) {
	if pod.Node == "" {
		return pod.Trouble, e.schedulingAdvice(pod.Trouble)
	}
	awaited := e.resource.Spec.AwaitReadiness == nil || *e.resource.Spec.AwaitReadiness
	for _, exit := range pod.Exits {
		if !exit.Ready && (!exit.Running || (awaited && e.Snapshot.Now.Sub(exit.At) < recentExit)) {
			do = e.exitAdvice(pod, exit)
			if e.resource.Spec.WorkloadRef != nil {
				do = "A StatefulSet may not replace a broken pod, so delete the pod after the correction. " + do
			}
			return describeExit(exit), do
		}
	}
	return "", ""
}

func (e *examination) schedulingAdvice(reasons string) string {
	// Only the operator knows whether the replicated state can spare a volume.
	const lost = "If that node is gone for good, follow the condition Degraded."
	lower := "lower the requests in " + e.template() + " or spec.agent.resources."
	switch pinned, full := volumeElsewhere.MatchString(reasons), noRoom.MatchString(reasons); {
	case pinned && full:
		return "Make room on the node of its volume, or " + lower + " " + lost
	case pinned:
		return "The node of its volume is gone or takes no pods. Bring it back. " + lost
	case full:
		// Older schedulers do not mention the volume.
		return "Make room on a node, add one, or " + lower + " A pod with a local volume needs the room on the node of its volume."
	default:
		return ""
	}
}

// restarts finds a crash loop in the moments in which its pod is ready.
func (e *examination) restarts() {
	for _, pod := range e.Snapshot.Pods {
		for _, exit := range pod.Exits {
			if age := e.Snapshot.Now.Sub(exit.At); exit.Ready && exit.Restarts > 1 && age < recentExit {
				e.find(0, Warning, "pods", fmt.Sprintf("%s: %s %s ago, and has restarted %d times", pod.Name, describeExit(exit), text.Duration(age), exit.Restarts),
					e.exitAdvice(pod, exit))
				return
			}
		}
	}
}

func describeExit(exit cluster.Exit) string {
	if exit.OutOfMemory {
		return "container " + exit.Container + " ran out of memory"
	}
	return fmt.Sprintf("container %s exited with code %d", exit.Container, exit.Code)
}

func (e *examination) exitAdvice(pod cluster.Pod, exit cluster.Exit) string {
	switch {
	case exit.OutOfMemory && exit.Container == cluster.AgentContainer:
		return raiseAgentMemory
	case exit.OutOfMemory:
		return "Raise its memory limit in " + e.template() + "."
	}
	command := []string{"kubectl logs -n", e.resource.Namespace, pod.Name, "-c", exit.Container}
	// The kubelet keeps only one container that has ended.
	if exit.Running {
		command = append(command, "--previous")
	}
	return "Correct what its log names: " + strings.Join(command, " ")
}

func (e *examination) template() string {
	if adopted := e.resource.Spec.WorkloadRef; adopted != nil {
		return "StatefulSet " + adopted.Name
	}
	return "spec.template"
}
