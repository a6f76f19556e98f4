package cluster

import (
	"strings"
	"time"
)

// NodeWork is an agent's /members/ID/cordon: the work that one node holds, and its cordons.
type NodeWork struct {
	NodeID  string   `json:"node_id"`
	Cordons []Cordon `json:"cordons"`
	// Held counts claimed and running work items; Work lists only the oldest of them.
	Held      int       `json:"held"`
	HeldSince time.Time `json:"held_since"`
	Work      []struct {
		ID string `json:"work_id"`
	} `json:"work"`
}

// OutsideWorker is a worker with a limited token, from an agent's /members/outside.
type OutsideWorker struct {
	NodeWork
	// HeardSecondsAgo is nil if the leader has not heard of it.
	HeardSecondsAgo *float64 `json:"heard_seconds_ago"`
}

// WorkStats is an agent's /work/stats?by=type.
type WorkStats struct {
	Types map[string]struct {
		WaitingForRoom int `json:"waiting_for_room"`
	} `json:"types"`
}

// WaitingForRoom counts the items that do not start until held results are collected, for the types that have any.
func (s WorkStats) WaitingForRoom() map[string]int {
	waiting := map[string]int{}
	for name, counts := range s.Types {
		if counts.WaitingForRoom > 0 {
			waiting[name] = counts.WaitingForRoom
		}
	}
	return waiting
}

// Cordon keeps new work away from a node. Cordons of different owners are independent.
type Cordon struct {
	Owner  string `json:"owner"`
	Reason string `json:"reason,omitempty"`
}

// IsOperators says whether the operator has set it, for a member or a pod of a pool that is about to go.
func (c Cordon) IsOperators() bool { return c.By() == "operator" || c.Owner == "pool" }

// By is the owner without the pod's UID, which the operator and this plugin append.
func (c Cordon) By() string {
	by, _, _ := strings.Cut(c.Owner, "/")
	return by
}

// WorkIDs are the ids of the oldest work items.
func (n NodeWork) WorkIDs() []string {
	var ids []string
	for _, item := range n.Work {
		ids = append(ids, item.ID)
	}
	return ids
}

// HasQueue says whether the cluster runs Raft, without which it has no work.
func (r *Resource) HasQueue() bool {
	if mode := r.Spec.Consensus.Mode; mode != "" {
		return mode != "bully"
	}
	return r.Status.Stage != nil && NeedsRaft(*r.Status.Stage)
}
