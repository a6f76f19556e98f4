package show

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// Pool is a pool in brief.
type Pool struct {
	Name     string `json:"name"`
	Desired  int    `json:"desired"`
	Pods     int    `json:"pods"`
	Busy     int    `json:"busy"`
	Idle     int    `json:"idle"`
	Decision string `json:"decision,omitempty"`
	// Drain says what a node drain waits for.
	Drain string `json:"drain,omitempty"`
	// Workers are its pods that hold work or are cordoned.
	Workers []OtherWorker `json:"workers,omitempty"`
}

// pools gives each pool its workers, and returns those that belong to none.
func pools(all []cluster.Pool, workers []OtherWorker) ([]Pool, []OtherWorker) {
	var briefs []Pool
	for _, pool := range all {
		s := pool.Status
		briefs = append(briefs, Pool{Name: pool.Name, Desired: s.Desired, Pods: s.Pods, Busy: s.Busy, Idle: s.Idle, Decision: s.Decision, Drain: pool.HeldDrain()})
	}
	var others []OtherWorker
	for _, worker := range workers {
		// The operator names a pod after its pool, a hyphen and some letters.
		name := worker.Name[:max(strings.LastIndex(worker.Name, "-"), 0)]
		if at := slices.IndexFunc(briefs, func(pool Pool) bool { return pool.Name == name }); at >= 0 {
			briefs[at].Workers = append(briefs[at].Workers, worker)
		} else {
			others = append(others, worker)
		}
	}
	return briefs, others
}

// poolAttention counts a pool that is not well as a risk only, because the cluster itself works.
func poolAttention(all []cluster.Pool) []Attention {
	var found []Attention
	for _, pool := range all {
		if reason, message, concerned := pool.Concern(); concerned {
			found = append(found, Attention{Risk: true, Type: "Pool " + pool.Name, Reason: reason, Message: message})
		}
	}
	return found
}

func poolList(all []Pool, most int, now time.Time) []text.Node {
	var nodes []text.Node
	for _, pool := range all {
		size := fmt.Sprintf(": %d of %d pods, %d busy, %d idle", pool.Pods, pool.Desired, pool.Busy, pool.Idle)
		node := text.Line(text.Span{Text: "pool "}, text.Span{Style: text.Strong, Text: pool.Name}, text.Span{Text: size})
		if pool.Decision != "" {
			node = node.With(text.Line(text.Span{Style: text.Dim, Text: "last decision: " + pool.Decision}))
		}
		if pool.Drain != "" {
			node = node.With(text.Line(text.Span{Style: text.Warn, Text: pool.Drain}))
		}
		nodes = append(nodes, node.With(workerRows(pool.Workers, most, now)...))
	}
	return nodes
}
