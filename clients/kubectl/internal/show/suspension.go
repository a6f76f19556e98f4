package show

import (
	"cmp"
	"fmt"
	"strconv"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// suspensionList says what waits for a suspended queue. The ways on are in the condition QueueSuspended.
func suspensionList(s *cluster.Suspension, most int, now time.Time) []text.Node {
	if s == nil {
		return nil
	}
	head := "queue suspended"
	if !s.Since.IsZero() {
		head += " for " + text.Duration(now.Sub(s.Since))
	}
	if s.Cause != "" {
		head += " (" + s.Cause + ")"
	}
	pending := "unknown"
	if s.Pending != nil {
		pending = strconv.Itoa(*s.Pending)
	}
	node := text.Line(text.Span{Style: text.Warn, Text: head}, text.Span{Text: fmt.Sprintf("; waiting items: %s, busy pods: %d", pending, len(s.Busy))})
	var copies []string
	for _, one := range s.Copies {
		copies = append(copies, one.Pod)
	}
	if len(copies) > 0 {
		node = node.With(text.Say("Raft's log is on " + text.Names(copies)))
	}
	var rows [][]text.Span
	for _, pod := range s.Busy[:min(len(s.Busy), most)] {
		rows = append(rows, []text.Span{{Text: pod.Pod}, {Text: "was running " + heldItems(pod)}})
	}
	return []text.Node{node.With(text.Columns(rows)...)}
}

func heldItems(pod cluster.BusyPod) string {
	words := cmp.Or(pod.Work, "work")
	if pod.Held > 1 {
		words += fmt.Sprintf(" and %d more", pod.Held-1)
	}
	return words
}

var drainReasons = map[string]string{"Replacement": "replacement", "ScaleIn": "scale-in", "NodeDrain": "node drain"}

// drainList shows the members that are about to go, and how long their work can delay that.
func drainList(pods []cluster.DrainingPod, most int, now time.Time) []text.Node {
	if len(pods) == 0 {
		return nil
	}
	var rows [][]text.Span
	for _, pod := range pods[:min(len(pods), most)] {
		waits := "gets no new work"
		if pod.Held > 0 || pod.Work != "" {
			waits = "waits for " + heldItems(pod.BusyPod)
		}
		if deadline := pod.Deadline.UTC().Format(time.RFC3339); pod.Deadline.After(now) {
			waits += fmt.Sprintf(", for at most %s more (until %s)", text.Duration(pod.Deadline.Sub(now)), deadline)
		} else if !pod.Deadline.IsZero() {
			waits += "; its deadline was " + deadline
		}
		rows = append(rows, []text.Span{{Text: pod.Pod}, {Style: text.Warn, Text: cmp.Or(drainReasons[pod.Reason], pod.Reason)}, {Text: waits}})
	}
	return []text.Node{text.Say(fmt.Sprintf("members draining: %d", len(pods))).With(text.Columns(rows)...)}
}
