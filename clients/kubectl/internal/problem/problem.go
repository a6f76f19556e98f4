// Package problem has what can go wrong as a user meets it: words, and the exit code that a pipeline tells it by.
package problem

import "fmt"

// Exit codes. They are part of the interface: docs/operate/kubectl.md and --help list them.
const (
	Failed      = 1
	Usage       = 2
	Attention   = 3
	TimedOut    = 4
	Forbidden   = 5
	NotFound    = 6
	Unreachable = 7
	RolledBack  = 8
)

// Codes says what each of them means, in their order.
var Codes = []struct {
	Code    int
	Meaning string
}{
	{0, "success"},
	{Failed, "any other error"},
	{Usage, "invalid usage, or ambiguous cluster"},
	{Attention, "a problem or blocker was found (status, doctor, stage --dry-run, cordon --if-idle, uncordon, drill, promote, abort)"},
	{TimedOut, "timed out (--timeout)"},
	{Forbidden, "permission denied; the message names the permission and a role that grants it"},
	{NotFound, "cluster or member not found, or RingRift is not installed"},
	{Unreachable, "the API server or a required agent is unreachable"},
	{RolledBack, "the stage change failed (stage --wait), or a drill failed"},
}

// Problem is an error with its exit code.
type Problem struct {
	Code  int
	Words string
}

func (p *Problem) Error() string { return p.Words }

// New makes one, as fmt.Sprintf does.
func New(code int, format string, args ...any) *Problem {
	return &Problem{code, fmt.Sprintf(format, args...)}
}
