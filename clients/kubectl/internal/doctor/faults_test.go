package doctor

import (
	"encoding/json"
	"slices"
	"testing"

	"ringrift.io/kubectl-ringrift/internal/show"
)

func TestDoctorAndWhyNameAFault(t *testing.T) {
	const message = "demo-1 cannot reach demo-0."
	const status = `{"faults": [{"kind": "broken-link", "member": "demo-1", "peer": "demo-0", "message": "` + message + `"}]}`
	facts := healthy(t, 4)
	for _, reporter := range []int{1, 2} {
		if err := json.Unmarshal([]byte(status), &facts.Agents[reporter].Status); err != nil {
			t.Fatal(err)
		}
	}
	troubles := slices.DeleteFunc(Examine(facts), func(f Finding) bool { return f.Level != Trouble })
	if !slices.Equal(troubles, []Finding{{Subject: "broken link", Level: Trouble, Words: message}}) {
		t.Errorf("%+v", troubles)
	}
	for member, want := range map[string]bool{"demo-0": true, "demo-1": true, "demo-2": false} {
		why := show.Explain(show.Inquiry{Resource: facts.Snapshot.Resource, Member: member, Answers: facts.Agents})
		if slices.Contains(why.Because, message) != want {
			t.Errorf("%s: %v", member, why.Because)
		}
	}
}
