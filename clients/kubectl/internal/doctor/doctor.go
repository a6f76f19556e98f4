// Package doctor judges whether a cluster is fit for a stage, from what its agents, its pods and its nodes say. It is pure.
package doctor

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/show"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// Facts are what there is to judge.
type Facts struct {
	Snapshot show.Snapshot
	// Stage is the one that is to be judged for.
	Stage  int
	Agents []cluster.Agent
	// Nodes by name; NodesHidden says why there are none, where they may not be listed.
	Nodes       map[string]Node
	NodesHidden string
	// Operator and Budgets are nil if they were not looked up.
	Operator *Operator
	Budgets  *Budgets
}

// Node is a node of Kubernetes.
type Node struct {
	Zone string
	// Trouble has the pressures it reports, and whether it is not ready.
	Trouble []string
}

// Level says how much a finding matters.
type Level string

// The levels, the best first.
const (
	Good Level = "good"
	// Unknown is what nobody has tried yet.
	Unknown Level = "unknown"
	// Warning is a risk that keeps no stage from being reached.
	Warning Level = "warning"
	// Trouble keeps the stage from being reached, or the cluster from working.
	Trouble Level = "trouble"
)

// Finding is one thing that was looked at; its JSON is what -o json prints.
type Finding struct {
	Subject string `json:"subject"`
	Level   Level  `json:"level"`
	// Stage is the lowest that it matters for.
	Stage int    `json:"stage"`
	Words string `json:"words"`
	Do    string `json:"do,omitempty"`
}

// Examination collects findings.
type examination struct {
	Facts
	resource *cluster.Resource
	answered []*cluster.Agent
	isolated []string
	// connected are the agents whose evidence about single ports counts.
	connected []*cluster.Agent
	findings  []Finding
	// causes are the findings that can explain others.
	causes []Finding
}

// Examine looks at everything. Causes come first. What matters only for stages above the one in question comes last, and is no trouble yet.
func Examine(facts Facts) []Finding {
	e := &examination{Facts: facts, resource: facts.Snapshot.Resource}
	for i := range facts.Agents {
		if facts.Agents[i].Problem == "" {
			e.answered = append(e.answered, &facts.Agents[i])
		}
	}
	e.operator()
	e.conditions()
	e.agentImage()
	if e.resource.IsScaledToZero() {
		e.find(0, Unknown, "agents", "The cluster is scaled to zero, so no agent can be checked", "To start it: "+e.resource.StartCommand())
		return e.findings
	}
	e.isolated = slices.DeleteFunc(cluster.Isolated(e.Agents), func(member string) bool { return e.pod(member).Ending })
	e.connected = e.connectedAgents()
	e.lostNodes()
	e.pods()
	e.isolation()
	e.rollout()
	e.disruptions()
	e.silent()
	e.leaderCode()
	e.leader()
	e.elections()
	e.switchToRaft()
	refusing := e.refusingDisks()
	e.faults()
	e.versions()
	e.clocks()
	e.nodes()
	e.udp()
	e.voters()
	e.budget()
	e.budgetsOverUnreadyPods()
	e.tcp()
	if !refusing {
		e.disks()
	}
	e.memory()
	e.restarts()
	e.reads()
	e.credential()
	e.exposure()
	e.rootAgents()
	e.pools()
	e.drills()
	slices.SortStableFunc(e.findings, func(a, b Finding) int {
		return cmp.Compare(e.rank(a), e.rank(b))
	})
	return e.findings
}

func (e *examination) rank(f Finding) int {
	if f.Stage > e.Stage {
		return f.Stage
	}
	if slices.Contains(e.causes, f) {
		return -1
	}
	return 0
}

// Fit says whether nothing keeps the cluster from that stage, as far as is known.
func Fit(findings []Finding, stage int) bool {
	return !slices.ContainsFunc(findings, func(f Finding) bool { return f.Level == Trouble && f.Stage <= stage })
}

func (e *examination) find(stage int, level Level, subject, words, do string) {
	e.findings = append(e.findings, Finding{Subject: subject, Level: level, Stage: stage, Words: text.Sentence(words), Do: do})
}

func (e *examination) findCause(stage int, subject, words, do string) {
	e.find(stage, Trouble, subject, words, do)
	e.causes = append(e.causes, e.findings[len(e.findings)-1])
}

// conditions leaves the risks to what looks into them here: versions and voters.
func (e *examination) conditions() {
	summary := show.Summarize(e.Snapshot)
	for _, a := range summary.Attention {
		if refusal := e.resource.Refusal(); refusal != "" && strings.HasPrefix(a.Message, refusal) && e.lowersDespiteRefusal() {
			e.find(0, Warning, a.Type, a.Message, "")
		} else if !a.Risk && a.Type != cluster.LeaderCodeCondition {
			e.find(0, Trouble, a.Type, a.Message, "")
		}
	}
	if !summary.Troubled() {
		e.find(0, Good, "conditions", "The resource's conditions report no problems", "")
	}
}

func (e *examination) rollout() {
	r := e.resource
	if show.IsPaused(r) {
		e.find(1, Trouble, "pause", "Roll-outs are paused by the annotation "+cluster.RolloutAnnotation, r.Command("resume"))
	}
	if r.Spec.Membership.Mode != "" || r.Spec.Consensus.Mode != "" {
		e.find(1, Warning, "modes", fmt.Sprintf("The resource sets membership.mode %q and consensus.mode %q, which override the stage, so a stage change "+
			"may have no effect",
			r.Spec.Membership.Mode, r.Spec.Consensus.Mode), "Remove them from the spec.")
	}
	e.soak()
	e.soaked()
	e.forecast()
}

func (e *examination) silent() {
	if len(e.Agents) == 0 {
		e.find(0, Trouble, "agents", "No pods are running, so no agent can be checked", "Run "+e.resource.Command("status")+" for details.")
		return
	}
	var silent []string
	for _, agent := range e.Agents {
		if agent.Problem != "" {
			silent = append(silent, text.Sentence(agent.Problem))
		}
	}
	asked := fmt.Sprintf("%d of %d agents answer", len(e.answered), len(e.Agents))
	if members := len(show.Summarize(e.Snapshot).Members); members > len(e.Agents) {
		asked += fmt.Sprintf(" (the cluster has %d members)", members)
	}
	if do := e.silenceAdvice(); do != "" {
		e.findCause(0, "agents", asked+". "+strings.Join(silent, " "), do)
		return
	}
	if len(silent) > 0 {
		e.find(0, Trouble, "agents", asked+". "+strings.Join(silent, " "), "Run "+e.resource.WhyCommand("MEMBER")+" for details.")
		return
	}
	e.find(0, Good, "agents", asked, "")
}

// versions passes on the operator's verdict.
func (e *examination) versions() {
	c := e.resource.Condition("AgentsCurrent")
	if c == nil || c.Status == "Unknown" {
		return
	}
	level := Good
	if e.agentsAreTooOld() {
		level = Trouble
	} else if c.Status == "False" {
		level = Warning
	}
	e.find(0, level, "versions", strings.TrimSuffix(c.Message, "."), "")
}

func (e *examination) agentsAreTooOld() bool {
	c := e.resource.Condition("AgentsCurrent")
	return c != nil && c.Reason == "TooOld"
}

// mostApart is how far a clock may be off before agents warn of it themselves.
const mostApart = time.Minute

// clocks compares the agents' clocks with each other, so that this machine's may be wrong.
func (e *examination) clocks() {
	if len(e.answered) < 2 {
		return
	}
	type reading struct {
		member string
		ahead  time.Duration
	}
	var readings []reading
	for _, agent := range e.answered {
		readings = append(readings, reading{agent.Member, agent.ClockAhead()})
	}
	slices.SortFunc(readings, func(a, b reading) int { return cmp.Compare(a.ahead, b.ahead) })
	middle := readings[len(readings)/2].ahead
	var wrong []string
	for _, r := range readings {
		if off := r.ahead - middle; off.Abs() > mostApart {
			wrong = append(wrong, r.member+" "+direction(off))
		}
	}
	for _, agent := range e.answered {
		// Where Raft runs its time is compared with the node's clock all the time.
		if off := time.Duration(agent.Metrics["ringrift_state_clock_ahead_seconds"] * float64(time.Second)); off.Abs() > mostApart {
			wrong = append(wrong, agent.Member+" "+direction(off)+" of the replicated state's time now")
		}
	}
	if len(wrong) > 0 {
		e.find(0, Trouble, "clocks", "Clocks differ: "+strings.Join(wrong, "; "),
			"Synchronize the node clocks (NTP). Agents reject a certificate that is not valid yet.")
		return
	}
	e.find(0, Good, "clocks", "The nodes' clocks are within a minute of each other", "")
}

func direction(off time.Duration) string {
	if off > 0 {
		return text.Duration(off) + " ahead"
	}
	return text.Duration(-off) + " behind"
}

func (e *examination) nodes() {
	if e.NodesHidden != "" {
		e.find(0, Unknown, "nodes", "Cannot read node zones and pressure conditions: "+e.NodesHidden, "")
		return
	}
	if len(e.usedNodes()) == 0 {
		return
	}
	var troubled []string
	for _, name := range e.usedNodes() {
		if trouble := e.Nodes[name].Trouble; len(trouble) > 0 && !e.isLost(name) {
			troubled = append(troubled, name+": "+strings.Join(trouble, ", "))
		}
	}
	if len(troubled) > 0 {
		e.find(0, Trouble, "nodes", strings.Join(troubled, "; "), "kubectl describe node")
		return
	}
	if !slices.ContainsFunc(e.usedNodes(), e.isLost) {
		e.find(0, Good, "nodes", "No node in use has memory, disk or PID pressure", "")
	}
}

func (e *examination) usedNodes() []string {
	var names []string
	for _, pod := range e.Snapshot.Pods {
		if pod.Node != "" {
			names = append(names, pod.Node)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// shadow is how one finds out what a stage will meet, while nothing depends on it.
func (e *examination) shadow() string {
	return "Run " + e.resource.Command("doctor", "--shadow") + " to test it in shadow mode for a minute."
}

// udp asks the agents whom gossip reaches. Where SWIM does not run nobody has tried.
func (e *examination) udp() {
	port := e.resource.Spec.Ports.Swim
	subject := fmt.Sprintf("UDP %d", port)
	var off, deaf, pairs []string
	var gossiping []*cluster.Agent
	for _, agent := range e.answered {
		switch {
		case !agent.Status.SwimRaft.Swim.Enabled:
			off = append(off, agent.Member)
		case !e.isConnected(agent.Member):
		case !agent.Status.SwimRaft.Swim.Available:
			deaf = append(deaf, agent.Member+" "+cmp.Or(agent.Status.Fallback.Membership.Reason, "receives no gossip"))
		default:
			gossiping = append(gossiping, agent)
		}
	}
	for i, agent := range gossiping {
		for _, other := range gossiping[i+1:] {
			if !hears(agent, other.Member) || !hears(other, agent.Member) {
				pairs = append(pairs, agent.Member+" and "+other.Member)
			}
		}
	}
	do := fmt.Sprintf("Open UDP %d between all pods of the cluster. Check NetworkPolicies, firewalls and security groups between nodes.", port) +
		e.resource.HiddenDenyAdvice()
	switch {
	case len(pairs)+len(deaf) > 0:
		var words []string
		if len(pairs) > 0 {
			words = append(words, "Traffic is blocked between "+text.Names(pairs))
		}
		if len(deaf) > 0 {
			words = append(words, "Gossip is unavailable: "+strings.Join(deaf, "; "))
		}
		e.findCause(1, subject, strings.Join(words, ". "), do)
	case len(e.answered) == 0:
		e.find(1, Unknown, subject, "No agent answers", "")
	case len(off) > 0:
		e.find(1, Unknown, subject, "Not tested: SWIM is not running on "+text.Names(off), e.shadow())
	case len(gossiping) == 0:
		e.find(1, Unknown, subject, "Not tested: too few agents have joined", "")
	default:
		e.find(1, Good, subject, fmt.Sprintf("%d agents exchange gossip, possibly through relays; individual pairs were not tested", len(gossiping)), "")
	}
}

// hears says whether gossip goes from one agent to another. SWIM finds members by UDP alone: one that never got through is not in its list, and one that does
// not any more answers over TCP.
func hears(agent *cluster.Agent, other string) bool {
	return slices.ContainsFunc(agent.Swim, func(m cluster.Member) bool {
		return m.NodeID == other && m.State == "ALIVE" && !m.UDPUnreachable
	})
}

func (e *examination) voters() {
	const stage = 3
	voters := e.resource.Voters()
	if len(voters) == 0 {
		e.find(stage, Unknown, "voters", "The operator has not reported the Raft voters yet", "")
		return
	}
	nodes, zones, away := map[string][]string{}, map[string][]string{}, []string{}
	for _, voter := range voters {
		at := slices.IndexFunc(e.Snapshot.Pods, func(p cluster.Pod) bool { return p.Name == voter })
		if at < 0 || (!e.Snapshot.Pods[at].Ready && !e.resource.StandsBy(e.Snapshot.Pods[at])) {
			away = append(away, voter)
			continue
		}
		node := e.Snapshot.Pods[at].Node
		nodes[node] = append(nodes[node], voter)
		if zone := e.Nodes[node].Zone; zone != "" {
			zones[zone] = append(zones[zone], voter)
		}
	}
	if len(away) > 0 {
		words := "Raft needs all voters to start, but these have no ready pod: "
		if runs := e.resource.Status.Stage; runs != nil && cluster.NeedsRaft(*runs) {
			words = "These voters have no ready pod: "
		}
		e.find(stage, Trouble, "voters", words+text.Names(away), e.resource.WhyCommand(away[0]))
	}
	majority := len(voters)/2 + 1
	if len(voters) < 3 {
		e.find(stage, Warning, "voters", fmt.Sprintf("Raft has only %d voter: if its node fails, the cluster has no leader", len(voters)), "Use at least three members, and set spec.consensus.voters: 3.")
		return
	}
	together := func(where string, places map[string][]string) bool {
		for place, there := range places {
			if len(there) >= majority {
				e.find(stage, Warning, "voters", fmt.Sprintf("A majority of the voters is in one %s, %s (%s): if it fails, the cluster loses its leader", where, place, text.Names(there)),
					"Add capacity in another "+where+", or choose other voters (spec.consensus.voterNames).")
				return true
			}
		}
		return false
	}
	if !together("node", nodes) && !together("zone", zones) && len(away) == 0 {
		words := fmt.Sprintf("%d voters on %d nodes", len(voters), len(nodes))
		if len(zones) > 0 {
			words += fmt.Sprintf(" in %d zones", len(zones))
		}
		e.find(stage, Good, "voters", words, "")
	}
}

// tcp asks every voter whether it gets through to the others' Raft ports, and their Raft peers whether they work together.
func (e *examination) tcp() {
	const stage = 3
	port := e.resource.Spec.Ports.Raft
	subject := fmt.Sprintf("TCP %d", port)
	if silent := e.unreached(); len(silent) > 0 {
		e.findCause(stage, subject, "Traffic is blocked from "+strings.Join(silent, "; from "),
			fmt.Sprintf("Open TCP %d between all pods of the cluster. Check NetworkPolicies, firewalls and security groups between nodes.", port)+
				e.resource.HiddenDenyAdvice())
		return
	}
	var off, apart []string
	leaders, answering := map[string]bool{}, 0
	for _, agent := range e.answered {
		raft := agent.Status.SwimRaft.Raft
		switch {
		case !e.resource.IsVoter(agent.Member):
		case !raft.Enabled:
			off = append(off, agent.Member)
		case slices.Contains(e.isolated, agent.Member):
		case !raft.Available:
			apart = append(apart, agent.Member+": "+cmp.Or(raft.Message, "Raft is not available"))
		case e.isConnected(agent.Member):
			leaders[raft.Leader] = true
			answering++
		}
	}
	switch {
	case len(apart) > 0 && !e.suspectsRaftPort():
		e.find(stage, Trouble, "Raft", strings.Join(apart, "; "), "")
	case len(apart) > 0:
		e.find(stage, Trouble, subject, strings.Join(apart, "; "), fmt.Sprintf("If the network is the cause, open TCP %d between all pods of the cluster.", port))
	case len(leaders) > 1:
		e.find(stage, Trouble, subject, "The voters report different Raft leaders, which suggests a network partition", "")
	case len(off) > 0 && e.everybodyTried():
		e.find(stage, Good, subject, "No traffic is dropped between the voters. A firewall that rejects connections is only detected once Raft runs", "")
	case len(off) > 0:
		e.find(stage, Unknown, subject, "Not tested: Raft is not running on "+text.Names(off), e.shadow())
	case len(leaders) == 1 && e.everybodyTried():
		e.find(stage, Good, subject, "Every voter reaches every other one", "")
	case len(leaders) == 1 && e.votersThatTried() == answering:
		e.find(stage, Good, subject, fmt.Sprintf("%d voters reach each other; the others were not tested", answering), "")
	case len(leaders) == 1:
		e.find(stage, Unknown, subject, "The voters agree on the leader, but not all pairs were tested", "")
	}
}

// unreached has each voter with those whose Raft port it does not get through to.
func (e *examination) unreached() []string {
	var from []string
	for _, agent := range e.connected {
		var to []string
		for _, voter := range agent.Reach {
			if !e.isConnected(voter.NodeID) {
				continue
			}
			refused := voter.Port == "closed" || slices.Contains(agent.Status.SwimRaft.Raft.Links.Unreached, voter.NodeID)
			if voter.Port == "silent" || voter.Port == "unknown_host" || (refused && e.runsRaft(voter.NodeID)) {
				to = append(to, voter.NodeID)
			}
		}
		if e.resource.IsVoter(agent.Member) && len(to) > 0 {
			from = append(from, agent.Member+" to "+text.Names(to))
		}
	}
	return from
}

// suspectsRaftPort says whether a voter blames the port, or has not found it open at another voter that it should reach.
func (e *examination) suspectsRaftPort() bool {
	voters := slices.DeleteFunc(slices.Clone(e.connected), func(agent *cluster.Agent) bool { return !e.resource.IsVoter(agent.Member) })
	return slices.ContainsFunc(voters, func(from *cluster.Agent) bool {
		return strings.Contains(from.Status.SwimRaft.Raft.Message, "TCP") || slices.ContainsFunc(voters, func(to *cluster.Agent) bool {
			return to != from && !slices.Contains(from.Reach, cluster.Reach{NodeID: to.Member, Port: "open"})
		})
	})
}

// runsRaft says whether a member's Raft port must be open, because Raft works there, or its peer at least probes the others.
func (e *examination) runsRaft(member string) bool {
	return slices.ContainsFunc(e.answered, func(agent *cluster.Agent) bool {
		raft := agent.Status.SwimRaft.Raft
		return agent.Member == member && (raft.Available || len(raft.Links.Unreached) > 0)
	})
}

// everybodyTried says whether every voter answered, and has tried all others.
func (e *examination) everybodyTried() bool {
	return e.votersThatTried() == len(e.resource.Voters())
}

func (e *examination) votersThatTried() int {
	voters, tried := e.resource.Voters(), 0
	for _, agent := range e.connected {
		if e.resource.IsVoter(agent.Member) && len(agent.Reach) == len(voters)-1 {
			tried++
		}
	}
	return tried
}

// enoughDisk holds all that the replicated state may take.
const enoughDisk = 256 << 20

func (e *examination) disks() {
	const stage = 3
	var short []string
	for _, agent := range e.answered {
		if disk := cmp.Or(agent.Status.SwimRaft.Raft.Disk, agent.Status.Disk); disk != nil && disk.Room != "enough" {
			short = append(short, fmt.Sprintf("%s has %s left (%s)", agent.Member, text.Bytes(disk.FreeBytes), disk.Room))
		}
	}
	if len(short) > 0 {
		e.find(stage, Trouble, "disks", "Low disk space for the Raft log: "+strings.Join(short, "; "), "Expand the volumes, or delete other files on them.")
		return
	}
	if finding, found := withoutVolumes(e.resource); found {
		e.findings = append(e.findings, finding)
		return
	}
	if finding, found := deletedClaims(e.resource); found {
		e.findings = append(e.findings, finding)
		return
	}
	if e.resource.Spec.WorkloadRef != nil {
		e.stateVolume()
		return
	}
	size, err := resource.ParseQuantity(e.resource.Spec.Storage.Size)
	if err == nil && size.Value() < enoughDisk {
		e.find(stage, Warning, "disks", "Volumes of "+e.resource.Spec.Storage.Size+
			" may be too small: a full replicated state needs up to 256Mi", "")
		return
	}
	e.find(stage, Good, "disks", "Each agent has a volume of "+e.resource.Spec.Storage.Size, "")
}

// enoughForRaft is what a voter takes while it is written to, with some room.
const enoughForRaft = 192 << 20

func (e *examination) memory() {
	var killed []string
	for _, pod := range e.Snapshot.Pods {
		if !pod.OutOfMemory.IsZero() && e.Snapshot.Now.Sub(pod.OutOfMemory) < time.Hour {
			killed = append(killed, fmt.Sprintf("%s (%s)", pod.Name, text.Bytes(pod.MemoryLimit)))
		}
	}
	if len(killed) > 0 {
		e.findCause(0, "memory", "Agents ran out of memory and were killed in the last hour: "+strings.Join(killed, ", "), raiseAgentMemory)
		return
	}
	// Resident memory is not judged. It includes mapped files, which fill what the limit leaves, and which the kernel can drop.
	limited := slices.DeleteFunc(slices.Clone(e.Snapshot.Pods), func(pod cluster.Pod) bool { return pod.MemoryLimit == 0 })
	if len(limited) == 0 {
		return
	}
	least := slices.MinFunc(limited, func(a, b cluster.Pod) int { return cmp.Compare(a.MemoryLimit, b.MemoryLimit) })
	if least.MemoryLimit < enoughForRaft {
		e.find(3, Warning, "memory", fmt.Sprintf("The agent of %s has a limit of %s; a voter in Raft may need %s",
			least.Name, text.Bytes(least.MemoryLimit), text.Bytes(enoughForRaft)), raiseAgentMemory)
		return
	}
	e.find(0, Good, "memory", "Each agent may use at least "+text.Bytes(least.MemoryLimit), "")
}

// Draw shows the findings as a tree.
func Draw(name string, stage int, findings []Finding, screen text.Screen) string {
	verdict := text.Span{Style: text.Good, Text: fmt.Sprintf("%s: no blockers found for stage %d", name, stage)}
	if !Fit(findings, stage) {
		verdict = text.Span{Style: text.Bad, Text: fmt.Sprintf("%s is not ready for stage %d", name, stage)}
	}
	root := text.Line(verdict)
	for _, f := range findings {
		mark, style := "✓", text.Good
		switch f.Level {
		case Unknown:
			mark, style = "?", text.Warn
		case Warning:
			mark, style = "!", text.Warn
		case Trouble:
			mark, style = "✗", text.Bad
		case Good:
		}
		subject := f.Subject
		if f.Stage > stage {
			subject += fmt.Sprintf(" (from stage %d on)", f.Stage)
		}
		node := text.Line(text.Span{Style: style, Text: mark + " " + subject}, text.Span{Text: ": " + f.Words})
		if f.Do != "" && f.Level != Good {
			node = node.With(text.Advice(f.Do))
		}
		root = root.With(node)
	}
	return screen.Draw(root)
}
