// Package drill says what a drill would do, and what it has measured. It is pure.
package drill

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/doctor"
	"ringrift.io/kubectl-ringrift/internal/show"
)

// Preview is what a drill would do. Its JSON is what --dry-run -o json prints.
type Preview struct {
	Effects []string `json:"effects"`
	// Obstacles are those that the resource shows. The operator checks again when it gets the request.
	Obstacles []string `json:"obstacles"`
}

// Describe previews a drill.
func Describe(request cluster.DrillRequest, seen show.Snapshot) Preview {
	r := seen.Resource
	if request.Kind == cluster.FailoverDrill {
		return Preview{failoverEffects(seen), obstacles(r)}
	}
	preview := Preview{rollbackEffects(request.To, seen), obstacles(r)}
	if c := r.Condition("SizeFitsAllStages"); c != nil && c.Status == "False" && !cluster.NeedsRaft(request.To) {
		preview.Obstacles = append(preview.Obstacles, c.Message)
	}
	return preview
}

func rollbackEffects(to int, seen show.Snapshot) []string {
	r := seen.Resource
	effects := []string{fmt.Sprintf("All agents of %s go from stage %d to stage %d and back. No pod restarts.", r.Name, r.Spec.Stage, to)}
	if r.SuspendsAt(to) {
		for _, effect := range doctor.QueueEffects(seen) {
			effects = append(effects, strings.ToUpper(effect.Subject[:1])+effect.Subject[1:]+": "+effect.Words)
		}
	}
	return effects
}

func failoverEffects(seen show.Snapshot) []string {
	leader := seen.Resource.Status.Consensus.Leader
	if leader == "" {
		return []string{"The drill crashes the leader's agent, but there is currently no leader."}
	}
	effects := []string{fmt.Sprintf("The agent of the leader %s crashes, and the kubelet restarts it. Its workload keeps running, without an agent meanwhile.", leader)}
	if held := heldBy(seen, leader); held > 0 {
		effects = append(effects, fmt.Sprintf("Work items that %s holds: %d. Those without heartbeats lose an attempt.", leader, held))
	}
	return effects
}

// heldBy counts the work items of one node.
func heldBy(seen show.Snapshot, node string) int {
	held := 0
	for _, work := range seen.Work {
		if work.NodeID == node {
			held += work.Held
		}
	}
	return held
}

func obstacles(r *cluster.Resource) []string {
	found := []string{}
	for _, d := range []*cluster.Drill{r.Status.Drills.Rollback, r.Status.Drills.Failover} {
		if d != nil && d.Finished == nil {
			return append(found, "Another drill is in progress.")
		}
	}
	if show.IsPaused(r) {
		found = append(found, "The cluster is paused: "+r.Command("resume"))
	}
	for _, c := range r.Status.Conditions {
		bad := c.Type == "Degraded" && c.Status == "True" || c.Type == "RolledOut" && c.Status == "False"
		if bad && !slices.Contains(found, c.Message) {
			found = append(found, c.Message)
		}
	}
	if rollout := r.Status.Rollout; len(found) == 0 && (r.Status.Phase != "Stable" || len(rollout.WaitingFor) > 0) {
		found = append(found, fmt.Sprintf("The cluster is not healthy and stable: %s.", cmp.Or(rollout.Message, "not reconciled yet")))
	}
	return found
}

var milestones = map[string]string{
	"Switched":      "all agents run the lower stage",
	"OneLeader":     "all agents agree on the leader",
	"NewLeader":     "a new leader is elected",
	"LabelMoved":    "the leader's label has moved",
	"Healthy":       "all gates pass",
	"ReturnStarted": "the return starts",
	"QueueBack":     "keys, work and locks are back",
	"StageBack":     "the stage is back",
}

// Line is one measured time as it is printed.
func Line(measured cluster.DrillTime) string {
	words, known := milestones[measured.Until]
	if !known {
		words = measured.Until
	}
	return fmt.Sprintf("%8.2f s  %s", measured.Seconds, words)
}

// UntilLeader is how long the cluster took to have a leader again.
func UntilLeader(d *cluster.Drill) time.Duration {
	for _, measured := range d.Times {
		if measured.Until == "OneLeader" || measured.Until == "NewLeader" {
			return time.Duration(measured.Seconds * float64(time.Second)).Round(time.Millisecond)
		}
	}
	return 0
}
