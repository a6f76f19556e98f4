package doctor

import "ringrift.io/kubectl-ringrift/internal/text"

// Operator is what was found of the operators that watch the cluster's namespace.
type Operator struct {
	Works bool
	// AgentImage is what the active operator gives to new clusters.
	AgentImage string
	// Pods are those that were checked, as NAMESPACE/NAME.
	Pods []string
	// LacksImage is true if one of them may not pull its image, and its node does not have it.
	LacksImage bool
	// Hidden says why not all namespaces were searched.
	Hidden string
}

func (e *examination) operator() {
	const effect = ", so the status may be outdated, and no change of stage or rollback would act"
	switch found := e.Operator; {
	case found == nil:
	case found.Works:
		e.find(0, Good, "operator", "An operator is active for this namespace", "")
	case found.LacksImage:
		e.find(0, Trouble, "operator", "The operator's image is not on its node, and is never pulled"+effect,
			"Set the chart's image.registry: make push prints the command. Or load the images into every node.")
	case len(found.Pods) > 0:
		e.find(0, Trouble, "operator", "No operator is active"+effect, "Check the Events and logs of "+text.Names(found.Pods)+".")
	case found.Hidden != "":
		e.find(0, Unknown, "operator", "Cannot check that an operator runs. "+found.Hidden, "")
	default:
		e.find(0, Trouble, "operator", "No operator's pod watches this namespace"+effect,
			"Install the chart, scale its Deployment up, or add the namespace to its watch.namespaces.")
	}
}
