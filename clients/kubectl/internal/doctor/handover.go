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
	var older, unfenced []string
	for _, agent := range e.answered {
		if agent.Status.Lead == nil {
			older = append(older, agent.Member)
		} else if agent.Status.Lead.Unfenced {
			unfenced = append(unfenced, agent.Member)
		}
	}
	if leader := r.Status.Consensus.Leader; leader != "" && !r.IsVoter(leader) {
		e.find(3, Warning, "handover", fmt.Sprintf("The leader %s cannot vote in Raft, so it will hand over once at stage 3, to one of %s", leader, text.Names(r.Voters())),
			"A lead function then moves to that pod. To avoid this, include the leader in spec.consensus.voterNames.")
	} else if len(older) > 0 {
		e.find(3, Warning, "handover", "Agents before 0.6.0 elect a leader anew at stage 3, which restarts a lead function: "+text.Names(older),
			"Set spec.agent.image to a newer agent first.")
	}
	if len(unfenced) > 0 && r.Spec.Consensus.Profile != patientProfile {
		e.find(3, Warning, "lead functions", "Unfenced lead functions run or wait on "+text.Names(unfenced)+
			". From stage 3 on, a short pause of the leader's agent causes an election, which stops them for about 8 s",
			"Before stage 3, set spec.consensus.profile: patient. It tolerates pauses of 1 s, and replaces a lost host about 2 s later.")
	}
}
