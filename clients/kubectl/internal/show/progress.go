package show

import (
	"slices"
	"strings"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

// briefWait is how long the operator or a gate may keep a healthy roll-out waiting between two steps.
const briefWait = 3 * time.Second

// Progress chooses what stage --wait prints: one line for each step, and each lasting problem once.
type Progress struct {
	step         string
	printed      string
	waitingSince time.Time
	// reported has the gates whose problem was printed during this step.
	reported []string
}

// Lines returns what to print now. Call it for each status, and again as time passes. The words are those of ChangeTo.
func (p *Progress) Lines(r *cluster.Resource, words string, now time.Time) []string {
	var lines []string
	step, awaited := stepOf(r)
	if step != p.step {
		*p = Progress{step: step, printed: p.printed}
	}
	if step != "" && step != p.printed {
		p.printed = step
		lines = append(lines, step)
	}
	if len(awaited) == 0 || p.waitingSince.IsZero() {
		p.waitingSince = now
	}
	isNew := slices.ContainsFunc(awaited, func(gate string) bool { return !slices.Contains(p.reported, gate) })
	if isNew && now.Sub(p.waitingSince) >= briefWait && !r.Status.Rollout.Settling {
		p.reported = append(p.reported, awaited...)
		lines = append(lines, words)
	}
	return lines
}

// stepOf names the step, soak or pause, if there is one, and what it waits for.
func stepOf(r *cluster.Resource) (step string, awaited []string) {
	rollout := r.Status.Rollout
	switch {
	case !r.Seen():
		return "", []string{"operator"}
	case rollout.PausedSince != nil || rollout.Direction == "" && len(rollout.WaitingFor) == 0:
		return rollout.Message, nil
	case rollout.Direction == "Up":
		step, _, _ = strings.Cut(rollout.Message, ": ")
	}
	return step, rollout.WaitingFor
}
