package show

import (
	"fmt"
	"strings"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/problem"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// Outcome says what became of a change of stage.
type Outcome struct {
	// Done is false while it is under way.
	Done bool
	// Code is the exit code that goes with the end.
	Code  int
	Words string
}

// ChangeTo judges how far a cluster is on its way to a stage that it was told to go to.
func ChangeTo(stage int, r *cluster.Resource) Outcome {
	status := r.Status
	switch {
	case r.Spec.Stage != stage:
		return Outcome{true, problem.Failed, fmt.Sprintf("The target stage was changed to %d while waiting.", r.Spec.Stage)}
	case !r.Seen():
		return Outcome{Words: "the operator has not reconciled the change yet"}
	}
	if r.IgnoresStage(stage) {
		return Outcome{true, problem.Failed, text.Sentence(r.Refusal())}
	}
	rollout := status.Rollout
	if rollout.Direction == "" && rollout.FailedGeneration != nil {
		return Outcome{true, problem.RolledBack, fmt.Sprintf("Stage %d was not reached: %s Run %s to retry.", stage, text.Sentence(rollout.Failure), r.Command("promote"))}
	}
	// The conditions are written after the phase, so they may still describe the attempt before a retry.
	retries := status.Phase != "" && status.Phase != "Degraded"
	if degraded := r.Condition("Degraded"); !retries && degraded != nil && degraded.Status == "True" && degraded.Reason == "RolloutFailed" {
		return Outcome{true, problem.RolledBack, text.Sentence(degraded.Message)}
	}
	if rollout.Direction == "" && status.Stage != nil && *status.Stage == stage {
		words := fmt.Sprintf("%s runs stage %d.", r.Name, stage)
		if modes := r.ModesAt(stage); modes != cluster.ModesOf(stage) {
			words += fmt.Sprintf(" But the modes in its spec override it: membership is %s, consensus is %s.", modes.Membership, modes.Consensus)
		}
		return Outcome{Done: true, Words: words}
	}
	return Outcome{Words: rollout.Message}
}

// Unsettled says what the operator still waits for after a change; empty if nothing.
func Unsettled(r *cluster.Resource) string {
	if r.Status.Phase != "Stable" || len(r.Status.Rollout.WaitingFor) > 0 {
		return r.Status.Rollout.Message
	}
	for _, c := range r.Status.Conditions {
		// Waiting does not help with what needs attention.
		if c.Type == "RolledOut" && c.Status == "False" || c.Type == "Degraded" && c.Status == "True" && c.Reason != "NeedsAttention" {
			return c.Message
		}
	}
	return ""
}

// Directive returns what to write into the annotation so that the word is obeyed. A text that was acted on and still stands there, because a manifest
// keeps it, is obeyed once only; another one behind the same word is.
func Directive(word string, r *cluster.Resource, unique string) string {
	if r.Status.Rollout.Directive == word {
		return word + " " + unique
	}
	return word
}

// IsPaused says whether the annotation holds the cluster.
func IsPaused(r *cluster.Resource) bool {
	words := strings.Fields(r.Annotations[cluster.RolloutAnnotation])
	return len(words) > 0 && words[0] == "pause"
}
