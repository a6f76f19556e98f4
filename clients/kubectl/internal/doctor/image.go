package doctor

import (
	"cmp"
	"fmt"

	"ringrift.io/kubectl-ringrift/internal/show"
)

// agentImage compares images and not versions, because a security update keeps the version.
func (e *examination) agentImage() {
	// Such agents must first get another image, which the finding on versions names.
	if e.agentsAreTooOld() {
		return
	}
	r := e.resource
	image := cmp.Or(r.Spec.Agent.Image, r.Status.AgentImage)
	if e.Operator == nil || e.Operator.AgentImage == "" || image == "" || image == e.Operator.AgentImage {
		return
	}
	do := r.PatchCommand(fmt.Sprintf(`{"agent":{"image":%q}}`, e.Operator.AgentImage))
	if show.KeptBy(r, "spec", "agent", "image") != "" {
		do = "Set spec.agent.image to " + e.Operator.AgentImage + " in the manifest."
	}
	e.find(0, Warning, "image", fmt.Sprintf("The agents' image is %s, but the operator's default is %s. "+
		"An upgrade of the operator updates no agent. Changing the image replaces each pod once", image, e.Operator.AgentImage), do)
}
