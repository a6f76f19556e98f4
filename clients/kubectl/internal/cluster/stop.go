package cluster

// IsScaledToZero says whether the cluster has no pods on purpose.
func (r *Resource) IsScaledToZero() bool {
	ready := r.Condition("Ready")
	return ready != nil && ready.Reason == "ScaledToZero"
}

// StartCommand starts a cluster that is scaled to zero.
func (r *Resource) StartCommand() string {
	target := "rrc/" + r.Name
	if r.Spec.WorkloadRef != nil {
		target = "statefulset/" + r.Spec.WorkloadRef.Name
	}
	return "kubectl scale -n " + r.Namespace + " " + target + " --replicas=N"
}
