package kube

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"io"
	"net"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/problem"
)

const (
	// atOnce is how many agents are asked at a time.
	atOnce = 16
	// MostAsked is how many agents of a large cluster are asked: more would say little more, and take long.
	MostAsked = 48
	// patience is how long an agent that answers at all may take.
	patience = 3 * time.Second
	// probeTime is how long an agent tries the Raft port of a voter that is down.
	probeTime = 2 * time.Second
)

// Agent is a way to one agent's REST API.
type Agent struct {
	Member string
	server *Server
	tunnel *tunnel
	client *http.Client
	token  string
}

// Agent opens the way to a member's agent; close it in the end.
func (s *Server) Agent(ctx context.Context, r *cluster.Resource, member string) (*Agent, error) {
	tunnel, err := s.open(ctx, member)
	if err != nil {
		return nil, s.explainAgent(member, err)
	}
	dial := func(context.Context, string, string) (net.Conn, error) { return tunnel.dial(r.Spec.Ports.HTTP) }
	return &Agent{
		Member: member,
		server: s,
		tunnel: tunnel,
		client: &http.Client{Transport: &http.Transport{DialContext: dial}},
	}, nil
}

// Authorized has the cluster's credential sent along, which every request that changes something needs.
func (a *Agent) Authorized(ctx context.Context, r *cluster.Resource) error {
	name := r.Name + "-credential"
	var secret corev1.Secret
	if err := a.server.core.Get().Namespace(a.server.Namespace).Resource(Secrets.Resource).Name(name).Do(ctx).Into(&secret); err != nil {
		return a.server.explain(err)
	}
	a.token = strings.TrimSpace(string(secret.Data["token"]))
	if a.token == "" {
		return problem.New(problem.Failed, "The Secret %s has no key \"token\" with the agents' credential.", name)
	}
	return nil
}

// Close ends all connections.
func (a *Agent) Close() {
	a.client.CloseIdleConnections()
	a.tunnel.close()
}

// Do sends a request and returns the response's body, which the caller closes. An answer that is none of success is an error in the agent's words.
func (a *Agent) Do(ctx context.Context, method, path string, body io.Reader) (io.ReadCloser, error) {
	response, err := a.Send(ctx, method, path, body)
	if err != nil {
		return nil, err
	}
	return response.Body, nil
}

// Send is like Do, but returns the headers too.
func (a *Agent) Send(ctx context.Context, method, path string, body io.Reader) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, method, "http://localhost"+path, body)
	if err != nil {
		return nil, err
	}
	if section, ok := body.(*io.SectionReader); ok {
		request.ContentLength = section.Size() // By which an agent refuses what is too large before it has come.
	}
	if a.token != "" {
		request.Header.Set("Authorization", "Bearer "+a.token)
	}
	response, err := a.client.Do(request)
	if err != nil {
		if wrapped, ok := errors.AsType[*url.Error](err); ok {
			err = wrapped.Err
		}
		return nil, a.server.explainAgent(a.Member, err)
	}
	if response.StatusCode/100 == 2 {
		return response, nil
	}
	defer response.Body.Close()
	const longest = 64 << 10
	words, _ := io.ReadAll(io.LimitReader(response.Body, longest))
	return nil, cluster.ReadError(response.StatusCode, words)
}

// Get reads a document as it is.
func (a *Agent) Get(ctx context.Context, path string) ([]byte, error) {
	body, err := a.Do(ctx, http.MethodGet, path, nil)
	if err != nil {
		return nil, err
	}
	defer body.Close()
	document, err := io.ReadAll(body)
	return document, a.server.explainAgent(a.Member, err)
}

// Read reads a JSON document.
func (a *Agent) Read(ctx context.Context, path string, into any) error {
	document, err := a.Get(ctx, path)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(document, into); err != nil {
		return problem.New(problem.Failed, "Cannot parse the response of the agent of %s to %s: %v", a.Member, path, err)
	}
	return nil
}

func (s *Server) explainAgent(member string, err error) error {
	var known *problem.Problem
	if err == nil || errors.As(err, &known) {
		return err
	}
	if right, ok := missingRight(err.Error()); ok {
		return problem.New(problem.Forbidden, "%s", right.words())
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return problem.New(problem.Unreachable, "The request to the agent of %s timed out.", member)
	}
	// The container runtime reports this in several lines about its sandbox.
	if strings.Contains(err.Error(), "error forwarding port") && strings.Contains(err.Error(), "connection refused") {
		return problem.New(problem.Unreachable, "The agent of %s "+cluster.NotListening+". Run kubectl describe pod %s -n %s for details.", member, member, s.Namespace)
	}
	return problem.New(problem.Unreachable, "The agent of %s cannot be reached: %v", member, err)
}

// Question is what an agent is asked beside its /status, and where the answer goes.
type Question func(context.Context, *Agent, *cluster.Agent) error

// Views asks how an agent sees the others, and what SWIM noted there about one of them.
func Views(member string) Question {
	return func(ctx context.Context, agent *Agent, answer *cluster.Agent) error {
		var list cluster.MemberList
		if err := agent.Read(ctx, "/members", &list); err != nil {
			return err
		}
		answer.Members = list.Members
		return whereKnown(agent.Read(ctx, "/members/"+member+"/why", &answer.Why))
	}
}

// Health asks whom an agent reaches over UDP and at Raft's port, and for its metrics.
func Health(ctx context.Context, agent *Agent, answer *cluster.Agent) error {
	var list cluster.MemberList
	if err := agent.Read(ctx, "/swim/members", &list); err != nil {
		return err
	}
	if err := Metrics(ctx, agent, answer); err != nil {
		return err
	}
	answer.Swim = list.Members
	var reach struct {
		Voters []cluster.Reach `json:"voters"`
	}
	err := agent.Read(ctx, "/raft/reach", &reach)
	answer.Reach = reach.Voters
	return whereKnown(err)
}

// Metrics asks for an agent's metrics.
func Metrics(ctx context.Context, agent *Agent, answer *cluster.Agent) error {
	metrics, err := agent.Get(ctx, "/metrics")
	answer.Metrics = readMetrics(metrics)
	return err
}

// whereKnown passes over that an agent knows nothing of what it was asked for.
func whereKnown(err error) error {
	var unknown *cluster.AgentError
	if errors.As(err, &unknown) && unknown.Status == http.StatusNotFound {
		return nil
	}
	return err
}

// Ask asks many agents the same. Who does not answer has the reason in Problem. A missing right is an error, for it is the same for all.
func (s *Server) Ask(ctx context.Context, r *cluster.Resource, members []string, question Question) ([]cluster.Agent, error) {
	answers := make([]cluster.Agent, len(members))
	errs := make([]error, len(members))
	s.each(members, func(i int, member string) {
		answers[i], errs[i] = s.ask(ctx, r, member, question)
	})
	for _, err := range errs {
		var known *problem.Problem
		if errors.As(err, &known) && known.Code == problem.Forbidden {
			return nil, known
		}
	}
	return answers, nil
}

// each does something for many members, some at a time.
func (s *Server) each(members []string, do func(int, string)) {
	var group sync.WaitGroup
	places := make(chan struct{}, atOnce)
	for i, member := range members {
		places <- struct{}{}
		group.Go(func() {
			defer func() { <-places }()
			do(i, member)
		})
	}
	group.Wait()
}

func (s *Server) ask(ctx context.Context, r *cluster.Resource, member string, question Question) (cluster.Agent, error) {
	answer := cluster.Agent{Member: member}
	first, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	agent, err := s.Agent(first, r, member)
	if err == nil {
		defer agent.Close()
		err = agent.Read(first, "/status", &answer.Status)
		answer.AskedAt = time.Now()
	}
	if err == nil {
		err = agent.followUp(ctx, question, &answer)
	}
	if err != nil {
		return cluster.Agent{Member: member, Problem: err.Error()}, err
	}
	return answer, nil
}

// followUp has a deadline of its own, so that an agent that waits for a dead voter is not taken for dead itself.
func (a *Agent) followUp(ctx context.Context, question Question, answer *cluster.Agent) error {
	ctx, cancel := context.WithTimeout(ctx, patience+probeTime)
	defer cancel()
	return question(ctx, a, answer)
}

// sample is a line with a name, perhaps labels, and a value.
var sample = regexp.MustCompile(`^(\w+)(?:\{.*\})? (\S+)$`)

// readMetrics adds up the samples of each name.
func readMetrics(document []byte) map[string]float64 {
	metrics := map[string]float64{}
	for lines := bufio.NewScanner(bytes.NewReader(document)); lines.Scan(); {
		found := sample.FindStringSubmatch(lines.Text())
		if found == nil {
			continue
		}
		if number, err := strconv.ParseFloat(found[2], 64); err == nil {
			metrics[found[1]] += number
		}
	}
	return metrics
}

// Worth returns whom to ask of a cluster: the leader and the voters first, and not more than MostAsked.
func Worth(r *cluster.Resource, pods []cluster.Pod) []string {
	rank := func(member string) int {
		switch {
		case member == r.Status.Consensus.Leader:
			return 0
		case r.IsVoter(member):
			return 1
		default:
			return 2
		}
	}
	var names []string
	for _, pod := range pods {
		if pod.Node != "" {
			names = append(names, pod.Name)
		}
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(cmp.Compare(rank(a), rank(b)), cluster.ByOrdinal(a, b)) })
	return names[:min(len(names), MostAsked)]
}

// headStart is what one agent gets before the next is tried beside it: of a dead node one hears nothing.
const headStart = 100 * time.Millisecond

// Any returns an agent that answers, the leader's where it does so at once.
func (s *Server) Any(ctx context.Context, r *cluster.Resource, pods []cluster.Pod) (*Agent, error) {
	ready := slices.DeleteFunc(Worth(r, pods), func(member string) bool {
		return !slices.ContainsFunc(pods, func(p cluster.Pod) bool { return p.Name == member && (p.Ready || p.AgentReady) })
	})
	if len(ready) == 0 && r.IsScaledToZero() {
		return nil, problem.New(problem.Unreachable, "%s is scaled to zero. To start it: %s", r.Name, r.StartCommand())
	}
	if len(ready) == 0 {
		return nil, problem.New(problem.Unreachable, "No agent of %s is ready. Run %s for details.", r.Name, r.Command("status"))
	}
	type result struct {
		agent *Agent
		err   error
	}
	results := make(chan result, len(ready))
	started, ended := 0, 0
	next := time.NewTimer(0)
	defer next.Stop()
	// Who answers too late is let go.
	defer func() {
		late := started - ended
		go func() {
			for range late {
				if r := <-results; r.agent != nil {
					r.agent.Close()
				}
			}
		}()
	}()
	for {
		select {
		case <-next.C:
			if started < len(ready) {
				member := ready[started]
				started++
				go func() {
					agent, err := s.greet(ctx, r, member)
					results <- result{agent, err}
				}()
				next.Reset(headStart)
			}
		case r := <-results:
			ended++
			var known *problem.Problem
			refused := errors.As(r.err, &known) && known.Code == problem.Forbidden
			if r.err == nil || refused || ended == len(ready) {
				return r.agent, r.err
			}
		}
	}
}

// greet opens the way to an agent and sees that it answers.
func (s *Server) greet(ctx context.Context, r *cluster.Resource, member string) (*Agent, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	agent, err := s.Agent(ctx, r, member)
	if err != nil {
		return nil, err
	}
	if _, err := agent.Get(ctx, "/health/live"); err != nil {
		agent.Close()
		return nil, err
	}
	return agent, nil
}
