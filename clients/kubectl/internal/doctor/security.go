package doctor

import (
	"slices"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

// reads warns while strangers can read the replicated state. It believes the agents, not the spec.
func (e *examination) reads() {
	const stage = 3
	const exposed = "Any pod in any namespace can read keys, work and backups without the credential"
	protect := "kubectl patch rrc -n " + e.resource.Namespace + " " + e.resource.Name + ` --field-manager=on-call --type=merge -p '{"spec":{"security":{"protectReads":true}}}'`
	switch {
	case slices.ContainsFunc(e.answered, func(agent *cluster.Agent) bool { return !agent.Status.ProtectReads }):
		e.find(stage, Warning, "reads", exposed, protect)
	case len(e.answered) > 0:
		e.find(stage, Good, "reads", "Other pods need the credential to read the replicated state", "")
	}
}

// credential passes on what a rotation waits for.
func (e *examination) credential() {
	for _, c := range e.resource.Status.Conditions {
		if c.Type == "CredentialCurrent" && c.Status == "False" {
			e.findings = append(e.findings, Finding{Subject: "credential", Level: Warning, Words: c.Message})
		}
	}
}

// exposure warns if the spec restricts ports of members that get no NetworkPolicy.
func (e *examination) exposure() {
	if c := e.resource.Condition("PortsExposed"); c != nil && c.Status == "True" {
		e.findings = append(e.findings, Finding{Subject: "ingress", Level: Warning, Words: c.Message})
	}
}
