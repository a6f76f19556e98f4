package show

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// silentAfter is longer than a waiting claim and the agents' interval for reports together.
const silentAfter = time.Minute

// OutsideWorker is a worker with a limited token.
type OutsideWorker struct {
	Name      string    `json:"name"`
	LastHeard time.Time `json:"lastHeard,omitzero"`
	Work
}

// outsideWorkers puts the busy ones first, and returns the other nodes too.
func outsideWorkers(seen Snapshot) ([]OutsideWorker, []cluster.NodeWork) {
	var workers []OutsideWorker
	names := map[string]bool{}
	for _, one := range seen.Outside {
		worker := OutsideWorker{Name: one.NodeID, Work: WorkOf(one.NodeWork)}
		if one.HeardSecondsAgo != nil {
			worker.LastHeard = seen.Now.Add(-time.Duration(*one.HeardSecondsAgo * float64(time.Second))).Truncate(time.Second)
		}
		workers, names[one.NodeID] = append(workers, worker), true
	}
	slices.SortStableFunc(workers, func(a, b OutsideWorker) int { return cmp.Compare(min(b.Held, 1), min(a.Held, 1)) })
	return workers, slices.DeleteFunc(slices.Clone(seen.Work), func(node cluster.NodeWork) bool { return names[node.NodeID] })
}

func outsideList(workers []OutsideWorker, most int, now time.Time) []text.Node {
	if len(workers) == 0 {
		return nil
	}
	var rows [][]text.Span
	for _, worker := range workers[:min(len(workers), most)] {
		heard := text.Span{Text: "last seen " + text.Duration(now.Sub(worker.LastHeard)) + " ago"}
		if worker.LastHeard.IsZero() {
			heard.Text = "not seen by this leader"
		}
		if now.Sub(worker.LastHeard) > silentAfter {
			heard.Style = text.Warn
		}
		rows = append(rows, []text.Span{{Text: worker.Name}, heard, {Text: cmp.Or(worker.describe(now), "idle")}})
	}
	return []text.Node{text.Say(fmt.Sprintf("outside workers: %d", len(workers))).With(text.Columns(rows)...)}
}
