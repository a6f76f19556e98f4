// Package cluster holds what is known of a RingRiftCluster: the resource, its pods, and what its agents say. Of their documents it has the
// fields that are used here; what is not known is passed over.
package cluster

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Names that the operator gives, or obeys.
const (
	Group   = "ringrift.io"
	Version = "v1alpha1"
	Plural  = "ringriftclusters"
	Kind    = "RingRiftCluster"

	// RolloutAnnotation holds, hurries or gives up a change of stage.
	RolloutAnnotation = Group + "/rollout"
	// Label is on every object and pod of a cluster, with its name.
	Label = Group + "/cluster"
	// AgentContainer is the agent's container in each pod.
	AgentContainer = "ringrift-agent"
	// LastStage is the highest there is.
	LastStage = 4
	// firstStageOfRaft is where Raft begins to decide.
	firstStageOfRaft = 3
)

// Resource is a RingRiftCluster.
type Resource struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Spec              Spec   `json:"spec"`
	Status            Status `json:"status"`
}

// Spec is what the user wants.
type Spec struct {
	Stage    int `json:"stage"`
	Replicas int `json:"replicas"`
	Agent    struct {
		Image string `json:"image"`
	} `json:"agent"`
	Membership struct {
		Mode   string `json:"mode"`
		Shadow bool   `json:"shadow"`
	} `json:"membership"`
	Consensus struct {
		Mode        string   `json:"mode"`
		Shadow      bool     `json:"shadow"`
		VoterNames  []string `json:"voterNames"`
		LeaderNeeds string   `json:"leaderNeeds"`
		Profile     string   `json:"profile"`
	} `json:"consensus"`
	Ports struct {
		HTTP int `json:"http"`
		Swim int `json:"swim"`
		Raft int `json:"raft"`
	} `json:"ports"`
	Rollout struct {
		Soak             string `json:"soak"`
		Verify           string `json:"verify"`
		ProgressDeadline string `json:"progressDeadline"`
		ReturnWithin     string `json:"returnWithin"`
	} `json:"rollout"`
	Storage *struct {
		Size string `json:"size"`
	} `json:"storage"`
	EphemeralState bool `json:"ephemeralState"`
	// Outside is nil if the cluster has no outside port.
	Outside *struct {
		HostNames []string `json:"hostNames"`
	} `json:"outside"`
	// Backup is nil if no backups are scheduled.
	Backup *struct{} `json:"backup"`
	// AwaitReadiness is false where pods are unready on purpose; nil means true.
	AwaitReadiness *bool `json:"awaitReadiness"`
	// Security says whether the pods get a NetworkPolicy.
	Security Security `json:"security"`
	// WorkloadRef is set where the members are the pods of somebody else's workload.
	WorkloadRef *WorkloadRef `json:"workloadRef"`
}

// Status is what the operator says. Where no operator has looked at the resource yet, everything is empty.
type Status struct {
	ObservedGeneration int64   `json:"observedGeneration"`
	Phase              string  `json:"phase"`
	Stage              *int    `json:"stage"`
	LastGoodStage      int     `json:"lastGoodStage"`
	Replicas           int     `json:"replicas"`
	Rollout            Rollout `json:"rollout"`
	Membership         struct {
		Mode      string `json:"mode"`
		Alive     int    `json:"alive"`
		Suspected int    `json:"suspected"`
		Failed    int    `json:"failed"`
	} `json:"membership"`
	Consensus struct {
		Mode   string   `json:"mode"`
		Leader string   `json:"leader"`
		Epoch  int64    `json:"epoch"`
		Source string   `json:"source"`
		Voters []string `json:"voters"`
	} `json:"consensus"`
	Work struct {
		Draining []DrainingPod `json:"draining"`
	} `json:"work"`
	// AgentImage applies unless the spec names an image.
	AgentImage   string        `json:"agentImage"`
	AcceptedSpec *AcceptedSpec `json:"acceptedSpec"`
	Disruptions  []Disruption  `json:"disruptions"`
	Suspension   *Suspension   `json:"suspension"`
	Conditions   []Condition   `json:"conditions"`
	History      []History     `json:"history"`
	Drills       Drills        `json:"drills"`
}

// Rollout is the change of configuration that is under way, or the last one.
type Rollout struct {
	To               int          `json:"to"`
	Direction        string       `json:"direction"`
	Message          string       `json:"message"`
	StepSince        *metav1.Time `json:"stepSince"`
	PassingSince     *metav1.Time `json:"passingSince"`
	FailingSince     *metav1.Time `json:"failingSince"`
	HealthySince     *metav1.Time `json:"healthySince"`
	PausedSince      *metav1.Time `json:"pausedSince"`
	FailedSince      *metav1.Time `json:"failedSince,omitempty"`
	FailedGeneration *int64       `json:"failedGeneration"`
	Failure          string       `json:"failure"`
	Directive        string       `json:"directive"`
	// WaitingFor has the gates that do not hold; Message says why. Empty where all do.
	WaitingFor []string `json:"waitingFor"`
	// Passing has the gates that were checked and hold.
	Passing []string `json:"passing,omitempty"`
	// Settling is true while the step is so young that its gates are not expected to pass yet.
	Settling bool `json:"settling,omitempty"`
	// FormerStages are the higher stages that the cluster may return to without soaks.
	FormerStages []FormerStage `json:"formerStages"`
	// Forecast is nil unless a protocol runs in the shadow.
	Forecast *Forecast `json:"forecast"`
}

// Forecast is what the protocols in the shadow would have done. A profile is empty if its protocol is not in the shadow.
type Forecast struct {
	Since       time.Time       `json:"since"`
	SwimProfile string          `json:"swimProfile"`
	RaftProfile string          `json:"raftProfile"`
	Counts      []IncidentCount `json:"counts"`
}

// IncidentCount says how often one kind of incident happened, and to whom and when it happened last.
type IncidentCount struct {
	Kind   string    `json:"kind"`
	Count  int       `json:"count"`
	Member string    `json:"member"`
	Time   time.Time `json:"time"`
}

// Condition is one of the resource's conditions.
type Condition struct {
	Type    string `json:"type"`
	Status  string `json:"status"`
	Reason  string `json:"reason"`
	Message string `json:"message"`
}

// History is a change of stage that has ended.
type History struct {
	Stage    int         `json:"stage"`
	Finished metav1.Time `json:"finished"`
}

// NeedsRaft says whether Raft decides at that stage.
func NeedsRaft(stage int) bool { return stage >= firstStageOfRaft }

// Seen says whether the operator has looked at what the resource says now.
func (r *Resource) Seen() bool { return r.Status.ObservedGeneration >= r.Generation }

// Condition returns the condition of that type; nil where there is none.
func (r *Resource) Condition(kind string) *Condition {
	for i := range r.Status.Conditions {
		if r.Status.Conditions[i].Type == kind {
			return &r.Status.Conditions[i]
		}
	}
	return nil
}

// Voters are the members that vote in Raft, or would.
func (r *Resource) Voters() []string {
	if len(r.Status.Consensus.Voters) > 0 {
		return r.Status.Consensus.Voters
	}
	return r.Spec.Consensus.VoterNames
}

// NotRunning names the parts of the spec, membership and consensus, whose newer protocol runs nowhere, not even in the shadow.
func (r *Resource) NotRunning() []string {
	stage := 0
	if r.Status.Stage != nil {
		stage = *r.Status.Stage
	}
	var parts []string
	if mode := r.Spec.Membership.Mode; !r.Spec.Membership.Shadow && (mode == "http" || mode == "" && stage == 0) {
		parts = append(parts, "membership")
	}
	if mode := r.Spec.Consensus.Mode; !r.Spec.Consensus.Shadow && (mode == "bully" || mode == "" && !NeedsRaft(stage)) {
		parts = append(parts, "consensus")
	}
	return parts
}

// IsVoter says whether that member votes in Raft, or would.
func (r *Resource) IsVoter(member string) bool { return slices.Contains(r.Voters(), member) }

// StandsBy says whether that pod is unready on purpose, and nothing is known to be wrong with it.
func (r *Resource) StandsBy(pod Pod) bool {
	awaited := r.Spec.AwaitReadiness == nil || *r.Spec.AwaitReadiness
	return !awaited && !pod.Ready && pod.AgentReady && pod.Trouble == ""
}

// Members are the names that the members have or will have: those that the resource asks for, and the pods that are there.
func (r *Resource) Members(pods []string) []string {
	names := slices.Clone(pods)
	if r.Spec.WorkloadRef == nil {
		for i := range r.Spec.Replicas {
			names = append(names, fmt.Sprintf("%s-%d", r.Name, i))
		}
	}
	slices.SortFunc(names, ByOrdinal)
	return slices.Compact(names)
}

// ByOrdinal orders names of pods as people count: demo-2 before demo-10.
func ByOrdinal(a, b string) int {
	aName, aNumber := ordinal(a)
	bName, bNumber := ordinal(b)
	if c := strings.Compare(aName, bName); c != 0 {
		return c
	}
	if aNumber != bNumber {
		return aNumber - bNumber
	}
	return strings.Compare(a, b)
}

func ordinal(name string) (string, int) {
	at := strings.LastIndexByte(name, '-')
	number, err := strconv.Atoi(name[at+1:])
	if err != nil {
		return name, -1
	}
	return name[:at+1], number
}

// Time reads a time that the resource's schema has checked, such as 30s or 24h; 0 where none is set.
func Time(words string) time.Duration {
	if days, rest, found := strings.Cut(words, "d"); found {
		return 24*Time(days+"h") + Time(rest)
	}
	d, err := time.ParseDuration(words)
	if err != nil {
		return 0
	}
	return d
}
