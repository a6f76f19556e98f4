package cluster

import (
	"cmp"
	"time"
)

// briefVerify is the operator's cap on rollout.verify during a return.
const briefVerify = 10 * time.Second

// FormerStage is a higher stage that the cluster has left.
type FormerStage struct {
	Stage int       `json:"stage"`
	Left  time.Time `json:"left"`
}

// ReturnsTo is the highest stage that the cluster can reach without soaks, or 0.
func (r *Resource) ReturnsTo(now time.Time) int {
	within := Time(cmp.Or(r.Spec.Rollout.ReturnWithin, "7d"))
	drill := r.Status.Drills.Rollback
	inDrill := drill != nil && drill.Finished == nil
	highest := 0
	for _, former := range r.Status.Rollout.FormerStages {
		if inDrill || within > 0 && now.Before(former.Left.Add(within)) {
			highest = max(highest, former.Stage)
		}
	}
	return highest
}

// Soak is how long the current stage must be healthy before the next one. Stage 1 waits only for the gates.
func (r *Resource) Soak(now time.Time) time.Duration {
	if r.Status.Stage != nil && *r.Status.Stage < max(1, r.ReturnsTo(now)) {
		return 0
	}
	return Time(r.Spec.Rollout.Soak)
}

// Verify is how long all gates must hold after the current step.
func (r *Resource) Verify(now time.Time) time.Duration {
	verify := Time(r.Spec.Rollout.Verify)
	if to := r.Status.Rollout.To; r.Status.Stage != nil && *r.Status.Stage < to && to <= r.ReturnsTo(now) {
		return min(verify, briefVerify)
	}
	return verify
}
