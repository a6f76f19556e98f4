package doctor

import (
	"fmt"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// soak says how long the way up waits between stages.
func (e *examination) soak() {
	r, now := e.resource, e.Snapshot.Now
	soak := cluster.Time(r.Spec.Rollout.Soak)
	if r.Status.Stage == nil || *r.Status.Stage >= e.Stage || soak <= 0 {
		return
	}
	const promote = "kubectl ringrift promote skips the rest of one soak."
	if former := r.ReturnsTo(now); former > *r.Status.Stage {
		words := fmt.Sprintf("The cluster recently left stage %d, so it can return without soaks if the gates pass", former)
		if former < e.Stage {
			words += "; each stage above that waits for a soak of " + text.Duration(soak)
		}
		e.find(1, Good, "soak", words, promote)
		return
	}
	healthy := time.Duration(0)
	if since := r.Status.Rollout.HealthySince; since != nil {
		healthy = min(now.Sub(since.Time), soak)
	}
	e.find(1, Good, "soak", fmt.Sprintf("The next stage starts after this one has been healthy for %s (%s so far); each later stage has the same soak",
		text.Duration(soak), text.Duration(healthy)), promote)
}

// soaked repeats what the soak of the present stage has counted.
func (e *examination) soaked() {
	switch soaked := e.resource.Condition("Soaked"); {
	case soaked == nil:
	case soaked.Status == "False":
		e.find(0, Warning, "incidents", soaked.Message, "Fix the cause, or lower the stage. There is no automatic rollback.")
	case soaked.Reason == "Soaking" || soaked.Reason == "Passed":
		e.find(0, Good, "incidents", soaked.Message, "")
	}
}
