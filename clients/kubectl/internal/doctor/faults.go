package doctor

import (
	"slices"
	"strings"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

// faults adds the partial failures that no condition has named yet. The leader's code has a check of its own.
func (e *examination) faults() {
	for _, fault := range cluster.Faults(e.Agents) {
		if fault.Kind == cluster.LeaderCodeFault {
			continue
		}
		if !slices.ContainsFunc(e.findings, func(f Finding) bool { return strings.Contains(f.Words, fault.Message) }) {
			e.find(0, Trouble, strings.ReplaceAll(fault.Kind, "-", " "), fault.Message, "")
		}
	}
}
