package doctor

import (
	"fmt"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/show"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// Effects lists what stops if the cluster goes down to a stage, and a narrower remedy if there is one.
// They are warnings, because nothing may keep a cluster from a lower stage. For any other stage, it only warns of missing volumes.
func Effects(seen show.Snapshot, stage int) []Finding {
	r := seen.Resource
	if r.Status.Stage == nil || stage >= *r.Status.Stage {
		return effectsOfRaising(r, stage)
	}
	e := &examination{Snapshot: seen, Stage: stage, resource: r}
	from, to := r.RunningModes(), r.ModesAt(stage)
	if from == to {
		e.find(0, Warning, "no effect", fmt.Sprintf("The modes in the spec override the stage, so the cluster keeps running %s and %s", to.MembershipWords(), to.ConsensusWords()),
			"Remove spec.membership.mode and spec.consensus.mode.")
	}
	if from.Membership != to.Membership {
		e.find(0, Warning, "membership", fmt.Sprintf("Failures are detected by %s, instead of %s", to.MembershipWords(), from.MembershipWords()), "")
	}
	if from.Consensus != to.Consensus {
		e.find(0, Warning, "leadership", fmt.Sprintf("The leader is elected by %s, instead of %s", to.ConsensusWords(), from.ConsensusWords()), "")
	}
	if r.SuspendsAt(stage) {
		e.findings = append(e.findings, QueueEffects(seen)...)
		e.risksOfASuspension()
		e.narrowerRemedy(from, to)
	}
	return e.findings
}

// QueueEffects lists what stops while the queue is suspended.
func QueueEffects(seen show.Snapshot) []Finding {
	r, e := seen.Resource, &examination{}
	stops := func(subject, words, do string) { e.find(0, Warning, subject, words, do) }
	stops("keys and locks", "Requests get 503 until the queue is back. Keys are kept. Locks cannot be renewed, so their holders stop", "")
	stops("running work", runningWork(seen), "")
	if seen.WorkUnknown != "" {
		stops("waiting work", "No work can be submitted or started", "")
	} else {
		stops("waiting work", fmt.Sprintf("No work can be submitted or started. Waiting items: %d", seen.Pending), "")
	}
	if len(seen.Outside) > 0 || r.Spec.Outside != nil {
		var names []string
		for _, worker := range seen.Outside {
			names = append(names, worker.NodeID)
		}
		stops("outside workers", "They get no work, and must keep running to deliver their results"+listed(names), "")
	}
	if len(seen.Pools) > 0 {
		var names []string
		for _, pool := range seen.Pools {
			names = append(names, pool.Name)
		}
		stops("pools", "They stop scaling, and keep their busy pods"+listed(names), "")
	}
	if r.Spec.Backup != nil {
		stops("backups", "No backup is taken or restored", "Take one first: "+r.BackupCommand(e.Snapshot.Now))
	}
	return e.findings
}

func (e *examination) risksOfASuspension() {
	r := e.resource
	if r.Spec.EphemeralState && !r.HasVolumes() && !r.Spec.Consensus.Shadow {
		e.find(0, Warning, "voters", "With spec.ephemeralState, a roll or drain of these pods erases the state"+listed(r.Voters()),
			"spec.consensus.shadow: true keeps Raft running, so that they can be replaced.")
	} else if !r.HasVolumes() && !r.Spec.Consensus.Shadow && !storesNothing(r) {
		fate := "If it was ever used, rolls, scale-ins and drains wait for these pods"
		if r.Spec.WorkloadRef != nil {
			fate = "The operator starts no update of them. It runs Raft in the shadow while the StatefulSet replaces pods. Losing most of them at once erases the state"
		}
		e.find(0, Warning, "voters", "They have no volumes, so their pods have the only copies of the state. "+fate+listed(r.Voters()),
			"spec.consensus.shadow: true keeps Raft running, so that they can be replaced.")
	}
	if r.Spec.WorkloadRef != nil {
		e.find(0, Warning, "workload", "Pods that its owner replaces lose their jobs, and the results that they could not report", "Do not change the StatefulSet until the queue is back.")
	}
}

func (e *examination) lowersDespiteRefusal() bool {
	r := e.resource
	return r.Status.Stage != nil && e.Stage < *r.Status.Stage && !r.IgnoresStage(e.Stage)
}

// disruptions repeats the operator's verdicts. None of them delays a change of stage.
func (e *examination) disruptions() {
	for _, words := range show.Disruptions(e.resource.Status.Disruptions) {
		e.find(0, Warning, "pods", words, "")
	}
}

func runningWork(seen show.Snapshot) string {
	const fate = "Jobs keep running, and their workers keep the results until the queue is back"
	if seen.WorkUnknown != "" {
		return fate + ". The number of running jobs is unknown"
	}
	held := 0
	var names []string
	for _, node := range seen.Work {
		if node.Held > 0 {
			held += node.Held
			names = append(names, node.NodeID)
		}
	}
	if held == 0 {
		return "No job is running"
	}
	return fmt.Sprintf("%s. Running items: %d%s", fate, held, listed(names))
}

func listed(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return " (" + text.Names(names) + ")"
}

func (e *examination) narrowerRemedy(from, to cluster.Modes) {
	switch {
	case from.Membership != to.Membership:
		e.find(0, Warning, "narrower remedy", fmt.Sprintf("If only SWIM is at fault, membership.mode: %s has the same effect on it, while Raft and the queue stay. If the manifest sets the mode, change it there too", to.Membership),
			e.resource.PatchCommand(fmt.Sprintf(`{"membership":{"mode":%q}}`, to.Membership)))
	case from.Consensus == "raft":
		e.find(0, Warning, "narrower remedy", "If you only need a leader while Raft has none, stage 3 falls back to Bully and keeps the queue", e.resource.Command("stage", "3"))
	}
}

// DrawEffects lays out what Effects has found.
func DrawEffects(name string, stage int, effects []Finding, screen text.Screen) string {
	if len(effects) == 0 {
		return ""
	}
	root := text.Say(fmt.Sprintf("What changes for %s at stage %d:", name, stage))
	for _, effect := range effects {
		node := text.Line(text.Span{Style: text.Warn, Text: effect.Subject}, text.Span{Text: ": " + effect.Words})
		if effect.Do != "" {
			node = node.With(text.Advice(effect.Do))
		}
		root = root.With(node)
	}
	return screen.Draw(root)
}
