package cluster

// FinishedWork is the room that completed, failed and cancelled items take on a voter's volume.
type FinishedWork struct {
	Bytes      int64 `json:"bytes"`
	LimitBytes int64 `json:"limitBytes"`
	// Forgotten counts the items that were removed early, for lack of room. An agent that restarts loses its share of this.
	Forgotten int64 `json:"forgotten"`
}

// FinishedWorkOf takes the size from the first voter that has a copy of the state, and is nil without one.
// Each agent counts what it forgot as the leader, so those counts add up.
func FinishedWorkOf(voters []Agent) *FinishedWork {
	var work FinishedWork
	for _, voter := range voters {
		if work.LimitBytes == 0 {
			work.Bytes = int64(voter.Metrics["ringrift_state_finished_bytes"])
			work.LimitBytes = int64(voter.Metrics["ringrift_state_finished_limit_bytes"])
		}
		work.Forgotten += int64(voter.Metrics["ringrift_work_forgotten_total"])
	}
	if work.LimitBytes == 0 {
		return nil
	}
	return &work
}
