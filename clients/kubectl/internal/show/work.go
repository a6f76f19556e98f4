package show

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// Work is what a node holds, and who keeps new work away from it.
type Work struct {
	Held int `json:"heldWork,omitempty"`
	// IDs names the oldest work items.
	IDs      []string         `json:"workIds,omitempty"`
	Since    time.Time        `json:"heldSince,omitzero"`
	Cordoned bool             `json:"cordoned,omitempty"`
	Cordons  []cluster.Cordon `json:"cordons,omitempty"`
}

// OtherWorker is a node that holds work or is cordoned, but is no member: a worker outside the cluster, or a former pod.
type OtherWorker struct {
	Name string `json:"name"`
	Work
}

// WorkOf takes an agent's answer.
func WorkOf(node cluster.NodeWork) Work {
	return Work{Held: node.Held, IDs: node.WorkIDs(), Since: node.HeldSince, Cordoned: len(node.Cordons) > 0, Cordons: node.Cordons}
}

// Holding is a phrase such as "holds a, b and 2 more for 5 min".
func (w Work) Holding(now time.Time) string {
	if w.Held == 0 {
		return "holds no work"
	}
	const most = 3
	named := w.IDs[:min(len(w.IDs), most)]
	words := "holds " + strings.Join(named, ", ")
	if w.Held > len(named) {
		words += fmt.Sprintf(" and %d more", w.Held-len(named))
	}
	return words + " for " + text.Duration(now.Sub(w.Since))
}

// CordonedBy is a phrase such as "cordoned by kubectl (bad GPU), operator".
func (w Work) CordonedBy() string {
	var owners []string
	for _, cordon := range w.Cordons {
		owner := cordon.By()
		if cordon.Reason != "" {
			owner += " (" + cordon.Reason + ")"
		}
		owners = append(owners, owner)
	}
	return "cordoned by " + strings.Join(owners, ", ")
}

// describe is empty for an idle node without a cordon.
func (w Work) describe(now time.Time) string {
	switch {
	case w.Cordoned:
		return w.CordonedBy() + "; " + w.Holding(now)
	case w.Held > 0:
		return w.Holding(now)
	default:
		return ""
	}
}

func otherWorkers(nodes []cluster.NodeWork, members []Member) []OtherWorker {
	known := map[string]bool{}
	for _, member := range members {
		known[member.Name] = true
	}
	var others []OtherWorker
	for _, node := range nodes {
		if !known[node.NodeID] {
			others = append(others, OtherWorker{Name: node.NodeID, Work: WorkOf(node)})
		}
	}
	return others
}

// workNotes has what the members' rows do not show.
func workNotes(summary Summary, most int, now time.Time) []text.Node {
	if summary.WorkUnknown != "" {
		return []text.Node{text.Line(text.Span{Style: text.Dim, Text: "work and cordons are not shown: " + summary.WorkUnknown})}
	}
	others := summary.OtherWorkers
	if len(others) == 0 {
		return nil
	}
	return []text.Node{text.Say(fmt.Sprintf("non-member workers: %d", len(others))).With(workerRows(others, most, now)...)}
}

func workerRows(workers []OtherWorker, most int, now time.Time) []text.Node {
	var rows [][]text.Span
	for _, worker := range workers[:min(len(workers), most)] {
		rows = append(rows, []text.Span{{Text: worker.Name}, {Text: worker.describe(now)}})
	}
	return text.Columns(rows)
}

// roomAttention counts work that waits for room as a risk only, because all other work runs.
func roomAttention(r *cluster.Resource, waiting map[string]int) []Attention {
	if len(waiting) == 0 {
		return nil
	}
	var counts []string
	for _, name := range slices.Sorted(maps.Keys(waiting)) {
		counts = append(counts, fmt.Sprintf("%d of the type %s", waiting[name], name))
	}
	message := "Held results fill their room, so work items wait: " + strings.Join(counts, ", ") +
		". To see why: ringrift --url kube://" + r.Namespace + "/" + r.Name + " work list --status pending"
	return []Attention{{Risk: true, Type: "WorkWaitsForRoom", Reason: "Uncollected", Message: message}}
}
