package doctor

import "fmt"

// pools warns of each pool that is not known to be well. A pool keeps its cluster from no stage.
func (e *examination) pools() {
	for _, pool := range e.Snapshot.Pools {
		subject := "pool " + pool.Name
		if reason, message, concerned := pool.Concern(); concerned {
			describe := "kubectl describe rrp -n " + e.resource.Namespace + " " + pool.Name
			e.findings = append(e.findings, Finding{Subject: subject, Level: Warning, Words: reason + ": " + message, Do: describe})
		} else {
			e.find(0, Good, subject, fmt.Sprintf("%d of %d pods are ready", pool.Status.Ready, pool.Status.Desired), "")
		}
	}
}
