package doctor

import (
	"fmt"

	"ringrift.io/kubectl-ringrift/internal/text"
)

// switchToRaft says beforehand what stage 3 will cost the leader and its function.
func (e *examination) switchToRaft() {
	r := e.resource
	if r.RunningModes().HasQueue() || !r.ModesAt(e.Stage).HasQueue() {
		return
	}
	if leader := r.Status.Consensus.Leader; leader != "" && !r.IsVoter(leader) {
		e.find(3, Warning, "handover", fmt.Sprintf("The leader %s cannot vote in Raft, so it will hand over once at stage 3, to one of %s", leader, text.Names(r.Voters())),
			"A lead function then moves to that pod. To avoid this, include the leader in spec.consensus.voterNames.")
	}
	e.pauses()
}

// pauses says whether unfenced functions will outlast a short pause of the leader.
func (e *examination) pauses() {
	unfenced, profile := e.unfencedMembers(), e.resource.Spec.Consensus.Profile
	if len(unfenced) == 0 || profile == patientProfile {
		return
	}
	const subject = "lead functions"
	begin := "Unfenced lead functions run or wait on " + text.Names(unfenced) + ". From stage 3 on, "
	if profile == "steady" || profile == "throttled" {
		e.find(3, Warning, subject, begin+"a pause of 0.5 s can cause an election, which stops them for about 8 s",
			"Set spec.consensus.profile: default, which tolerates it, or patient for outages of 1 s.")
		return
	}
	e.find(3, Good, subject, begin+"they outlast a pause of 0.5 s. Only longer outages need spec.consensus.profile: patient", "")
}

func (e *examination) unfencedMembers() []string {
	var members []string
	for _, agent := range e.answered {
		if agent.Status.Lead.Unfenced {
			members = append(members, agent.Member)
		}
	}
	return members
}
