package cluster

import (
	"fmt"
	"time"
)

// DrillAnnotation asks the operator for a drill.
const DrillAnnotation = Group + "/drill"

// DrillKind is rollback or failover.
type DrillKind string

// The kinds of drills.
const (
	RollbackDrill DrillKind = "rollback"
	FailoverDrill DrillKind = "failover"
)

// Drills has the latest drill of each kind, and the operator's answer to the latest request.
type Drills struct {
	Rollback *Drill `json:"rollback"`
	Failover *Drill `json:"failover"`
	Request  string `json:"request"`
	Refusal  string `json:"refusal"`
}

// Drill is one drill, running or ended. Its JSON is what drill -o json prints.
type Drill struct {
	Phase             string      `json:"phase"`
	Message           string      `json:"message"`
	Requested         time.Time   `json:"requested"`
	Started           time.Time   `json:"started"`
	Finished          *time.Time  `json:"finished,omitempty"`
	LastPassed        *time.Time  `json:"lastPassed,omitempty"`
	Stage             int         `json:"stage"`
	To                *int        `json:"to,omitempty"`
	Members           int         `json:"members"`
	AgentImage        string      `json:"agentImage"`
	Leader            string      `json:"leader"`
	Successor         string      `json:"successor,omitempty"`
	OperatorRestarted bool        `json:"operatorRestarted,omitempty"`
	Times             []DrillTime `json:"times"`
	// LeaderInterruptedSeconds is set by a rollback drill.
	LeaderInterruptedSeconds *float64 `json:"leaderInterruptedSeconds,omitempty"`
}

// DrillTime says how long it took until something became true.
type DrillTime struct {
	Until   string  `json:"until"`
	Seconds float64 `json:"seconds"`
}

// Passed says whether the drill has ended well.
func (d *Drill) Passed() bool { return d.Phase == "Passed" }

// Of returns the latest drill of that kind, or nil.
func (d Drills) Of(kind DrillKind) *Drill {
	if kind == RollbackDrill {
		return d.Rollback
	}
	return d.Failover
}

// DrillRequest is a request for a drill. To matters only for a rollback.
type DrillRequest struct {
	Kind DrillKind
	To   int
	At   time.Time
}

// Annotation is the request as the operator reads it. Uid and time keep a restored or reapplied copy from starting a drill.
func (q DrillRequest) Annotation(r *Resource) string {
	kind := string(q.Kind)
	if q.Kind == RollbackDrill {
		kind += fmt.Sprintf(" to=%d", q.To)
	}
	return fmt.Sprintf("%s uid=%s at=%s", kind, r.UID, q.At.UTC().Format(time.RFC3339Nano))
}
