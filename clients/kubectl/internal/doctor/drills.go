package doctor

import (
	"fmt"

	"ringrift.io/kubectl-ringrift/internal/text"
)

// drills says when a rollback was last tested.
func (e *examination) drills() {
	const subject = "rollback"
	r := e.resource
	if r.Status.Stage == nil || *r.Status.Stage == 0 {
		return
	}
	test := "Preview a drill with: " + r.Command("drill rollback", "--dry-run")
	drill := r.Status.Drills.Rollback
	switch {
	case drill == nil:
		e.find(0, Unknown, subject, "No drill has tested a rollback of this cluster", test)
	case drill.Finished == nil:
		e.find(0, Unknown, subject, "A drill is testing it now", "")
	case drill.Passed() && drill.To != nil:
		e.find(0, Good, subject, fmt.Sprintf("A rollback from stage %d to %d was last tested %s ago, with %d members",
			drill.Stage, *drill.To, text.Duration(e.Snapshot.Now.Sub(*drill.Finished)), drill.Members), "")
	default:
		words := fmt.Sprintf("The last drill, %s ago, did not pass. %s", text.Duration(e.Snapshot.Now.Sub(*drill.Finished)), drill.Message)
		if drill.LastPassed != nil {
			words += " One passed " + text.Duration(e.Snapshot.Now.Sub(*drill.LastPassed)) + " ago"
		}
		e.find(0, Warning, subject, words, test)
	}
}
