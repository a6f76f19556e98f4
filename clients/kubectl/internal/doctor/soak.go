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
	setting := " (spec.rollout.soak); " + r.Command("promote") + " skips the rest of one"
	if former := r.ReturnsTo(now); former > *r.Status.Stage {
		words := fmt.Sprintf("The cluster recently left stage %d, so it can return without soaks if the gates pass", former)
		if former < e.Stage {
			words += "; each stage above that waits for a soak of " + text.Duration(soak) + setting
		}
		e.find(1, Good, "soak", words, "")
		return
	}
	if r.Soak(now) == 0 {
		words := "Stage 1 starts as soon as the gates pass"
		if e.Stage > 1 {
			words += "; each later stage waits for a soak of " + text.Duration(soak) + setting
		}
		e.find(1, Good, "soak", words, "")
		return
	}
	healthy := time.Duration(0)
	if since := r.Status.Rollout.HealthySince; since != nil {
		healthy = min(now.Sub(since.Time), soak)
	}
	e.find(1, Good, "soak", fmt.Sprintf("The next stage starts after this one has been healthy for %s (%s so far); each later stage has the same soak",
		text.Duration(soak), text.Duration(healthy))+setting, "")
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
