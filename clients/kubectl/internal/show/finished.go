package show

import (
	"fmt"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// finishedLine is no warning, because some clusters forget work all the time.
func finishedLine(work *cluster.FinishedWork) []text.Node {
	if work == nil {
		return nil
	}
	return []text.Node{text.Say(fmt.Sprintf("finished work: %s of %s; forgotten early since the voters started: %d",
		text.Bytes(work.Bytes), text.Bytes(work.LimitBytes), work.Forgotten))}
}
