package show

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// Inquiry is everything that says something about one member.
type Inquiry struct {
	Resource *cluster.Resource
	Member   string
	// Pod is nil where there is none.
	Pod *cluster.Pod
	// Answers of agents, the member's own among them where it answers.
	Answers []cluster.Agent
	Events  []Event
	Now     time.Time
}

// Event is a Kubernetes Event about the member's pod.
type Event struct {
	At      time.Time `json:"at"`
	Warning bool      `json:"warning"`
	Reason  string    `json:"reason"`
	Message string    `json:"message"`
}

// Explanation is the answer; its JSON is what -o json prints.
type Explanation struct {
	Member string `json:"member"`
	// State is what most of the others hold of it; empty where nobody knows it.
	State   string `json:"state"`
	Leads   bool   `json:"leads"`
	Verdict string `json:"verdict"`
	// Because has the evidence, the strongest first.
	Because []string `json:"because"`
	// Steps are how SWIM came to its verdict, the oldest first, as the agent NotedBy has them.
	Steps   []string `json:"steps"`
	NotedBy string   `json:"notedBy,omitempty"`
	// Leadership says why it leads, or does not.
	Leadership string   `json:"leadership"`
	Do         []string `json:"do"`
	Events     []Event  `json:"events"`
}

// Explain says why a member is held to be what it is, and why it does not lead.
func Explain(q Inquiry) Explanation {
	e := Explanation{Member: q.Member, Because: []string{}, Steps: []string{}, Do: []string{}, Events: append([]Event{}, q.Events...)}
	e.Leads = q.Resource.Status.Consensus.Leader == q.Member
	e.State, e.Verdict = verdict(q)
	own := answerOf(q)
	e.fromPod(q)
	e.fromAgent(q, own)
	e.fromOthers(q, own)
	for _, fault := range cluster.Faults(q.Answers) {
		if fault.Member == q.Member || fault.Peer == q.Member {
			e.because("%s", fault.Message)
		}
	}
	e.steps(q)
	e.Leadership = leads(q, own, e.State)
	return e
}

// steps takes the notes of the agent that condemned the member, which alone has the evidence; else of one that holds something against it.
func (e *Explanation) steps(q Inquiry) {
	var best *cluster.Agent
	rank := -1
	for i := range q.Answers {
		answer := &q.Answers[i]
		if answer.Member == q.Member || len(answer.Why.Steps) == 0 {
			continue
		}
		now := 0
		if state := answer.State(q.Member).State; state == "SUSPECTED" || state == "FAILED" {
			now = 1
		}
		for _, step := range answer.Why.Steps {
			if step.Step == "failed" && step.By == answer.Member {
				now = 2
			}
		}
		if now > rank {
			best, rank = answer, now
		}
	}
	if best == nil {
		return
	}
	e.NotedBy = best.Member
	for _, step := range best.Why.Steps {
		words := fmt.Sprintf("%s  %s by %s", step.At.UTC().Format(time.TimeOnly), strings.ReplaceAll(step.Step, "-", " "), step.By)
		if step.Detail != "" {
			words += ": " + step.Detail
		}
		if step.TookSeconds > 0 {
			words += fmt.Sprintf(" (took %.1f s)", step.TookSeconds)
		}
		e.Steps = append(e.Steps, words)
	}
}

func answerOf(q Inquiry) *cluster.Agent {
	for i := range q.Answers {
		if q.Answers[i].Member == q.Member && q.Answers[i].Problem == "" {
			return &q.Answers[i]
		}
	}
	return nil
}

// verdict is what most of the others hold, and whether they agree.
func verdict(q Inquiry) (state, words string) {
	holders := map[string][]string{}
	var latest cluster.Member
	asked := 0
	for i := range q.Answers {
		answer := &q.Answers[i]
		if answer.Problem != "" || answer.Member == q.Member {
			continue
		}
		asked++
		held := answer.State(q.Member)
		holders[held.State] = append(holders[held.State], answer.Member)
		if len(holders[held.State]) > len(holders[state]) || state == held.State {
			state = held.State
			if held.Since.After(latest.Since) || latest.State != state {
				latest = held
			}
		}
	}
	if asked == 0 {
		return "", "No other agent answers, so the state of " + q.Member + " is unknown."
	}
	if state == "" {
		return "", fmt.Sprintf("None of the %d agents that answer knows %s.", asked, q.Member)
	}
	by := "HTTP polling"
	if latest.Source == "swim" {
		by = "SWIM"
	}
	words = fmt.Sprintf("%s has been %s for %s, according to %d of %d agents (%s).",
		q.Member, state, text.Duration(q.Now.Sub(latest.Since)), len(holders[state]), asked, by)
	for _, other := range []string{"ALIVE", "SUSPECTED", "FAILED", "LEFT", ""} {
		if other != state && len(holders[other]) > 0 {
			held := "report " + other
			if other == "" {
				held = "do not know it"
			}
			words += fmt.Sprintf(" Others %s: %s.", held, text.Names(holders[other]))
		}
	}
	return state, words
}

func (e *Explanation) because(format string, args ...any) {
	e.Because = append(e.Because, text.Sentence(fmt.Sprintf(format, args...)))
}

func (e *Explanation) advise(words string) { e.Do = append(e.Do, words) }

func (e *Explanation) fromPod(q Inquiry) {
	switch pod := q.Pod; {
	case pod == nil:
		e.because("There is no pod %s", q.Member)
		e.advise("Find out why the pod is not created: run kubectl describe statefulset -n " + q.Resource.Namespace + " and " + q.Resource.Command("status"))
	case pod.Trouble != "":
		e.because("Its pod is unhealthy: %s", pod.Trouble)
		if strings.Contains(pod.Trouble, "OOMKilled") || (!pod.AgentReady && !pod.OutOfMemory.IsZero()) {
			e.advise("Give that container more memory: spec.agent.resources for the agent, spec.template for your own.")
		}
	case pod.Ending:
		e.because("Its pod is terminating")
	case q.Resource.StandsBy(*pod):
		e.because("Its pod on node %s is a standby: its agent is ready, and its workload need not be", pod.Node)
	case !pod.Ready:
		e.because("Its pod on node %s is not ready", pod.Node)
	}
}

func (e *Explanation) fromAgent(q Inquiry, own *cluster.Agent) {
	if own == nil {
		for _, answer := range q.Answers {
			if answer.Member == q.Member {
				e.because("%s", answer.Problem)
				if q.Pod != nil && q.Pod.Ready {
					e.advise("Kubernetes still reports the pod as ready, so the node may be down: kubectl describe node " + q.Pod.Node)
				}
			}
		}
		return
	}
	if slices.Contains(cluster.Isolated(q.Answers), q.Member) {
		e.because("Its agent runs, but hears no other agent: either DNS fails, or the network blocks it")
		e.advise(q.Resource.IsolationAdvice())
	} else if e.State == "FAILED" || e.State == "SUSPECTED" {
		e.because("Its agent answers through the API server, but the other agents cannot reach it, which suggests a network problem")
		e.advise(fmt.Sprintf("Open UDP %d and TCP %d between all pods of the cluster. Check NetworkPolicies and firewalls between nodes.",
			q.Resource.Spec.Ports.Swim, q.Resource.Spec.Ports.HTTP))
	}
	if fallback := own.Status.Fallback.Membership; fallback.Active {
		e.because("It falls back to HTTP polling: %s", fallback.Reason)
	}
	if refused := own.Status.Config.Refused; refused != nil {
		e.because("It refused its configuration: %s", strings.Join(refused.Problems, "; "))
	}
}

// fromOthers tells who misses it over UDP only.
func (e *Explanation) fromOthers(q Inquiry, own *cluster.Agent) {
	var without []string
	for i := range q.Answers {
		if q.Answers[i].State(q.Member).UDPUnreachable {
			without = append(without, q.Answers[i].Member)
		}
	}
	if len(without) > 0 {
		e.because("It is reachable over TCP but not UDP, according to %s", text.Names(without))
		e.advise(fmt.Sprintf("Open UDP %d between their nodes.", q.Resource.Spec.Ports.Swim))
	}
	if own == nil {
		return
	}
	var deaf []string
	for _, member := range own.Members {
		if member.NodeID != q.Member && (member.State == "FAILED" || member.State == "SUSPECTED") {
			deaf = append(deaf, member.NodeID)
		}
	}
	if len(deaf) > 0 {
		e.because("It cannot reach %s", text.Names(deaf))
	}
}

// leads says why it leads, or why it does not.
func leads(q Inquiry, own *cluster.Agent, state string) string {
	r := q.Resource
	leader := r.Status.Consensus
	if leader.Leader == q.Member {
		return fmt.Sprintf("It is the leader (epoch %d), elected by %s.", leader.Epoch, leader.Source)
	}
	raft := r.Status.Stage != nil && cluster.NeedsRaft(*r.Status.Stage) || leader.Source == "raft"
	others := "There is no leader."
	if leader.Leader != "" {
		others = fmt.Sprintf("%s is the leader (epoch %d), and a healthy leader is not replaced.", leader.Leader, leader.Epoch)
	}
	switch {
	case q.Pod != nil && q.Pod.InPool:
		return "It cannot lead: it belongs to a pool. " + others
	case state == "FAILED" || state == "LEFT":
		return "It cannot lead: it is " + state + ". " + others
	case raft && !r.IsVoter(q.Member):
		return fmt.Sprintf("It cannot lead: it is not a Raft voter. The voters are %s; set spec.consensus.voterNames to change them. %s", text.Names(r.Voters()), others)
	case own != nil && own.Status.Draining:
		return "It cannot lead: its agent was drained, and stays out of elections until it restarts. " + others
	case raft && own != nil && !own.Status.SwimRaft.Raft.Available:
		return "It cannot lead: Raft is not available there: " + text.Sentence(own.Status.SwimRaft.Raft.Message) + " " + others
	case leader.Leader == "":
		if condition := r.Condition("LeaderElected"); condition != nil {
			return "There is no leader: " + text.Sentence(condition.Message)
		}
		return others
	case raft:
		return fmt.Sprintf("%s To transfer leadership: %s", others, r.Command("transfer", "--to="+q.Member))
	default:
		return others + " With equal priorities, Bully elects the voter with the highest name."
	}
}

// Why draws the explanation.
func Why(q Inquiry, screen text.Screen) string {
	e := Explain(q)
	style := text.Good
	if e.State != "ALIVE" {
		style = text.Bad
	}
	root := text.Line(text.Span{Style: style, Text: e.Verdict})
	for _, words := range e.Because {
		root = root.With(text.Say(words))
	}
	if len(e.Steps) > 0 {
		root = root.With(text.Say("SWIM history, reported by " + e.NotedBy).With(lines(e.Steps)...))
	}
	root = root.With(text.Say(e.Leadership))
	if len(e.Events) > 0 {
		const most = 5
		latest := e.Events[max(0, len(e.Events)-most):]
		var rows [][]text.Span
		for _, event := range slices.Backward(latest) {
			style := text.Dim
			if event.Warning {
				style = text.Warn
			}
			rows = append(rows, []text.Span{{Text: text.Duration(q.Now.Sub(event.At)) + " ago"}, {Style: style, Text: event.Reason}, {Text: event.Message}})
		}
		root = root.With(text.Say("Pod events").With(text.Columns(rows)...))
	}
	if len(e.Do) > 0 {
		root = root.With(text.Line(text.Span{Style: text.Strong, Text: "What to do"}).With(lines(e.Do)...))
	}
	return screen.Draw(root)
}

func lines(sentences []string) []text.Node {
	var nodes []text.Node
	for _, words := range sentences {
		nodes = append(nodes, text.Say(words))
	}
	return nodes
}
