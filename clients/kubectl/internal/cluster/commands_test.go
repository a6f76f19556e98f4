package cluster

import (
	"testing"
	"time"
)

func TestAdviceNamesTheNamespaceAndKeepsEarlierBackups(t *testing.T) {
	r := &Resource{}
	r.Namespace, r.Name = "prod", "demo"
	for got, want := range map[string]string{
		r.QueueAdvice():        "kubectl ringrift stage -n prod demo 3",
		r.WhyCommand("demo-1"): "kubectl ringrift why -n prod demo-1",
		r.BackupCommand(time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)): "kubectl ringrift backup -n prod demo -f demo-20260102-030405.gz",
	} {
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
