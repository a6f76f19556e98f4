package cluster

// WorkloadRef names an adopted StatefulSet.
type WorkloadRef struct {
	Name        string `json:"name"`
	StateVolume string `json:"stateVolume"`
}

// HasVolumes says whether the replicated state outlives the pods. Only the operator knows if an owner's volume works.
func (r *Resource) HasVolumes() bool {
	durable := r.Condition("DataDurable")
	return r.Spec.Storage != nil || durable != nil && durable.Status == "True"
}
