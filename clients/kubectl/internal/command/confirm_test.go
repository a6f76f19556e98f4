package command

import (
	"strings"
	"testing"
)

func TestStageSaysWhetherARefusedSpecBlocksIt(t *testing.T) {
	const refused = `"stage": 4, "conditions": [{"type": "SpecAccepted", "status": "False", "message": "A typo."}]`
	for _, c := range []struct {
		words, accepted string
		code            int
		said            string
	}{
		{"stage demo 0", `, "acceptedSpec": {"stage": 0}`, 0, "the rest of the spec is refused: A typo."},
		{"stage demo 3", `, "acceptedSpec": {"stage": 0}`, 1, "Stage 3 is not applied"},
		{"stage demo 3", "", 1, "Stage 3 is not applied"},
		{"stage demo 4 --wait", `, "acceptedSpec": {"stage": 4}`, 0, "demo runs stage 4"},
	} {
		code, said := run(t, changingCluster("", refused+c.accepted, refused+c.accepted), strings.Fields(c.words)...)
		if code != c.code || !strings.Contains(said, c.said) {
			t.Errorf("%s: want %d and %q, but it ended with %d and said: %s", c.words, c.code, c.said, code, said)
		}
	}
}
