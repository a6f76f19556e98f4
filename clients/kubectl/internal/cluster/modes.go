package cluster

import (
	"cmp"
	"slices"
	"time"
)

// Modes say which protocols decide membership and leadership.
type Modes struct {
	Membership string `json:"membership"`
	Consensus  string `json:"consensus"`
}

var stageModes = [LastStage + 1]Modes{{"http", "bully"}, {"hybrid", "bully"}, {"swim", "bully"}, {"swim", "hybrid"}, {"swim", "raft"}}

var (
	membershipWords = map[string]string{"http": "polling", "hybrid": "SWIM, else polling", "swim": "SWIM"}
	consensusWords  = map[string]string{"bully": "Bully", "hybrid": "Raft, else Bully", "raft": "Raft"}
)

// MembershipWords name the failure detector for people.
func (m Modes) MembershipWords() string { return cmp.Or(membershipWords[m.Membership], m.Membership) }

// ConsensusWords name the election for people.
func (m Modes) ConsensusWords() string { return cmp.Or(consensusWords[m.Consensus], m.Consensus) }

// HasQueue says whether Raft decides, without which there are no keys, locks or work.
func (m Modes) HasQueue() bool { return m.Consensus != "bully" }

// Exceeds says whether either mode belongs to a higher stage than the other's.
func (m Modes) Exceeds(other Modes) bool {
	membership, consensus := []string{"http", "hybrid", "swim"}, []string{"bully", "hybrid", "raft"}
	return slices.Index(membership, m.Membership) > slices.Index(membership, other.Membership) ||
		slices.Index(consensus, m.Consensus) > slices.Index(consensus, other.Consensus)
}

// PinsModes says whether the spec sets a mode, which wins over the stage.
func (r *Resource) PinsModes() bool {
	return r.Spec.Membership.Mode != "" || r.Spec.Consensus.Mode != ""
}

// ModesOf returns what a stage stands for.
func ModesOf(stage int) Modes { return stageModes[min(max(stage, 0), LastStage)] }

// ModesAt returns what this cluster would run at a stage.
func (r *Resource) ModesAt(stage int) Modes {
	plain := ModesOf(stage)
	return Modes{cmp.Or(r.Spec.Membership.Mode, plain.Membership), cmp.Or(r.Spec.Consensus.Mode, plain.Consensus)}
}

// RunningModes returns what the operator reports, or else what the present stage stands for.
func (r *Resource) RunningModes() Modes {
	stage := 0
	if r.Status.Stage != nil {
		stage = *r.Status.Stage
	}
	expected := r.ModesAt(stage)
	return Modes{cmp.Or(r.Status.Membership.Mode, expected.Membership), cmp.Or(r.Status.Consensus.Mode, expected.Consensus)}
}

// SuspendsAt says whether the queue runs now, and would be off at this stage.
func (r *Resource) SuspendsAt(stage int) bool {
	return r.RunningModes().HasQueue() && !r.ModesAt(stage).HasQueue()
}

// QueueAdvice says how to switch the queue on.
func (r *Resource) QueueAdvice() string {
	switch {
	case r.Spec.Consensus.Mode == "bully" && NeedsRaft(r.Spec.Stage):
		return "remove spec.consensus.mode: bully"
	case r.Spec.Consensus.Mode == "bully":
		return "remove spec.consensus.mode: bully, and run " + r.Command("stage", "3")
	case r.ModesAt(r.Spec.Stage).HasQueue():
		return "wait for the roll-out, see " + r.Command("status")
	default:
		return r.Command("stage", "3")
	}
}

// Suspension describes a queue that is switched off after it was used.
type Suspension struct {
	Since time.Time `json:"since,omitzero"`
	Cause string    `json:"cause"`
	// Copies are the pods that have Raft's log.
	Copies []struct {
		Pod string `json:"pod"`
	} `json:"copies"`
	// Busy are the pods whose jobs were running.
	Busy []BusyPod `json:"busy"`
	// Pending counts the items that wait; nil if that is not known.
	Pending *int `json:"pending,omitempty"`
}

// BusyPod is a pod with work, as the resource's status lists it.
type BusyPod struct {
	Pod string `json:"pod"`
	// Work is the id of the oldest item.
	Work  string    `json:"work,omitempty"`
	Held  int       `json:"held,omitempty"`
	Since time.Time `json:"since,omitzero"`
}

// DrainingPod is a member that gets no new work because it is about to go. Since is when that began.
type DrainingPod struct {
	BusyPod
	Reason   string    `json:"reason"`
	Deadline time.Time `json:"deadline,omitzero"`
}
