package doctor

import "ringrift.io/kubectl-ringrift/internal/cluster"

// withoutVolumes says what becomes of the state if the spec asks for no volumes. It is false if the spec does.
func withoutVolumes(r *cluster.Resource) (Finding, bool) {
	volumes := "spec.storage.size"
	if workload := r.Spec.WorkloadRef; workload != nil {
		if workload.StateVolume != "" {
			return Finding{}, false
		}
		volumes = "spec.workloadRef.stateVolume to a persistent volume of StatefulSet " + workload.Name
	} else if r.Spec.Storage != nil {
		return Finding{}, false
	}
	finding := Finding{Stage: 3, Level: Warning, Subject: "disks"}
	finding.Do = "Set " + volumes + ", or set spec.ephemeralState to true to accept their loss with the pods."
	switch {
	case r.Spec.EphemeralState:
		finding.Level, finding.Do = Good, ""
		finding.Words = "With spec.ephemeralState, keys, work and locks are lost with the voters' pods."
	case storesNothing(r):
		finding.Words = "Without volumes, keys, work and locks are refused. Leaders and peers need none."
	default:
		finding.Words = "Without volumes, no keys, work or locks may be added, and those that exist are lost with the voters' pods."
	}
	return finding, true
}

// deletedClaims reports the volumes that end with their pods. It is false if there are none.
func deletedClaims(r *cluster.Resource) (Finding, bool) {
	durable := r.Condition("DataDurable")
	if durable == nil || durable.Reason != "ClaimsDeleted" {
		return Finding{}, false
	}
	return Finding{Stage: 3, Level: Trouble, Subject: "disks", Words: durable.Message}, true
}

// storesNothing says whether the cluster has neither a state nor a place for one.
func storesNothing(r *cluster.Resource) bool {
	durable := r.Condition("DataDurable")
	return durable != nil && durable.Reason == "NoVolumes"
}

// effectsOfRaising warns if a stage brings keys, work and locks that the cluster would refuse.
func effectsOfRaising(r *cluster.Resource, stage int) []Finding {
	if finding, found := withoutVolumes(r); found && finding.Level == Warning && r.ModesAt(stage).HasQueue() {
		return []Finding{finding}
	}
	return nil
}
