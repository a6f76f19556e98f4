package doctor

import (
	"fmt"
	"slices"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// The profiles, from the quickest to the most patient.
var (
	swimProfiles = []string{"fast", "default", "low-bandwidth"}
	raftProfiles = []string{"default", "steady", "throttled", patientProfile}
)

// forecast says what the protocols in the shadow would have done, and suggests a more patient profile.
func (e *examination) forecast() {
	forecast := e.resource.Status.Rollout.Forecast
	if forecast == nil {
		return
	}
	if profile := forecast.SwimProfile; profile != "" {
		e.predict(1, "declared-dead", "SWIM", "declared a living member dead", nextProfile("membership", swimProfiles, profile))
		if count(forecast, "fallback").Count > 0 {
			e.predict(1, "fallback", "SWIM", "fallen back to polling", fmt.Sprintf("Open UDP port %d between all pods.", e.resource.Spec.Ports.Swim))
		}
	}
	if profile := forecast.RaftProfile; profile != "" {
		profiles := raftProfiles
		if profile == "default" && len(e.unfencedMembers()) > 0 {
			// For these functions, the profiles in between tolerate less than the default.
			profiles = []string{profile, patientProfile}
		}
		e.predict(3, "leadership-lost", "Raft", "lost its leader", nextProfile("consensus", profiles, profile))
	}
}

func (e *examination) predict(stage int, kind, protocol, deed, advice string) {
	forecast, now := e.resource.Status.Rollout.Forecast, e.Snapshot.Now
	begin := fmt.Sprintf("During %s in shadow mode, %s would", text.Duration(now.Sub(forecast.Since)), protocol)
	seen := count(forecast, kind)
	if seen.Count == 0 {
		e.find(stage, Good, "forecast", begin+" never have "+deed, "")
		return
	}
	e.find(stage, Warning, "forecast", fmt.Sprintf("%s have %s %s (last: %s, %s ago)", begin, deed, howOften(seen.Count), seen.Member, text.Duration(now.Sub(seen.Time))), advice)
}

func howOften(count int) string {
	if count == 1 {
		return "once"
	}
	return fmt.Sprintf("%d times", count)
}

func count(forecast *cluster.Forecast, kind string) cluster.IncidentCount {
	for _, counted := range forecast.Counts {
		if counted.Kind == kind {
			return counted
		}
	}
	return cluster.IncidentCount{}
}

func nextProfile(part string, profiles []string, current string) string {
	const cause = "why agents stall: CPU limits, busy nodes or lost packets."
	if at := slices.Index(profiles, current); at >= 0 && at+1 < len(profiles) {
		return fmt.Sprintf("Try spec.%s.profile: %s, which starts a new forecast. Or find out %s", part, profiles[at+1], cause)
	}
	return "No profile has longer timeouts. Find out " + cause
}
