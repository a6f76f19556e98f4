package cluster

// Disruption is a member that the operator wants to replace, remove or update, and what it waits for.
type Disruption struct {
	Pod      string `json:"pod"`
	Cause    string `json:"cause"`
	WaitsFor string `json:"waitsFor"`
	Message  string `json:"message"`
}

// AcceptedSpec is the spec that stays in force while the resource's own is refused.
type AcceptedSpec struct {
	Stage int `json:"stage"`
}

// Refusal says why the operator refuses the spec; empty if it does not.
func (r *Resource) Refusal() string {
	if c := r.Condition("SpecAccepted"); c != nil && c.Status == "False" {
		return c.Message
	}
	return ""
}

// IgnoresStage says whether a refused spec keeps the cluster from that stage.
func (r *Resource) IgnoresStage(stage int) bool {
	accepted := r.Status.AcceptedSpec
	return r.Refusal() != "" && (accepted == nil || stage > accepted.Stage)
}
