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
	{0, "it is so, or was done"},
	{Failed, "it failed, for another reason than those below"},
	{Usage, "the command is wrong, or more than one cluster could be meant"},
	{Attention, "something is wrong, or in the way of the stage (status, doctor, stage --dry-run), or of cordon --if-idle, uncordon or a drill"},
	{TimedOut, "the time that --timeout allows was over"},
	{Forbidden, "a right is missing; the message says which, and the Role that gives it"},
	{NotFound, "there is no such cluster or member, or no RingRift in this Kubernetes"},
	{Unreachable, "the API server, or an agent that is needed, does not answer"},
	{RolledBack, "the change of stage failed, and was rolled back or held (stage --wait), or a drill failed"},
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
