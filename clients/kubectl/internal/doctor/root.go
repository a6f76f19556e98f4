package doctor

import "ringrift.io/kubectl-ringrift/internal/text"

func (e *examination) rootAgents() {
	var names []string
	for _, pod := range e.Snapshot.Pods {
		if pod.AgentIsRoot {
			names = append(names, pod.Name)
		}
	}
	if len(names) == 0 {
		return
	}
	do := "Set spec.agent.securityContext.runAsUser to another user than 0."
	if e.resource.Spec.Storage != nil {
		do = "Set spec.template.spec.securityContext.fsGroup, which also changes the group and modes of the files on your own volumes. " +
			"Remove spec.agent.securityContext.runAsUser if it is 0."
	}
	if workload := e.resource.Spec.WorkloadRef; workload != nil && workload.StateVolume != "" {
		do = "Give the pods of StatefulSet " + workload.Name + " a securityContext.fsGroup. Then set spec.agent.securityContext.runAsNonRoot " +
			"to true, without runAsUser: 0. If volume " + workload.StateVolume + " ignores fsGroup, as NFS often does, also chown -R .ringrift/" +
			e.resource.Name + " to the agent's new user."
	}
	e.find(0, Warning, "root", "The agent runs as root in "+text.Names(names)+", which the restricted Pod Security Standard forbids", do)
}
