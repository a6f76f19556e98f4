package doctor

import (
	"fmt"
	"time"

	"ringrift.io/kubectl-ringrift/internal/text"
)

const (
	patientProfile = "patient"
	electionWindow = 24 * time.Hour
)

// elections reports needless elections. An agent that remembers losing its leadership has survived, so it only stalled or was cut off.
func (e *examination) elections() {
	lost, member, age := e.lostLeaderships()
	if lost == 0 || e.resource.Status.Consensus.Mode == "bully" {
		return
	}
	do := "Each election restarts a lead function. To tolerate pauses of 1 s, set spec.consensus.profile: patient. Replacing a lost host then takes about 2 s longer."
	if e.resource.Spec.Consensus.Profile == patientProfile {
		do = "The profile is patient now. If this recurs, find out why agents stall: CPU limits, busy nodes or lost packets."
	}
	e.find(3, Warning, "elections", fmt.Sprintf("In the last 24 hours, a leader that was still running lost its leadership %s (last: %s, %s ago)",
		howOften(lost), member, text.Duration(age)), do)
}

// lostLeaderships counts the recent ones, and returns the member and age of the last.
func (e *examination) lostLeaderships() (count int, member string, youngest time.Duration) {
	for _, agent := range e.answered {
		for _, incident := range agent.Status.Incidents.Latest {
			age := time.Duration(incident.AgeSeconds * float64(time.Second))
			if incident.Kind != "leadership-lost" || incident.Shadow || age > electionWindow {
				continue
			}
			if count == 0 || age < youngest {
				member, youngest = agent.Member, age
			}
			count++
		}
	}
	return count, member, youngest
}
