package command

import (
	"context"
	"time"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/kube"
	"ringrift.io/kubectl-ringrift/internal/problem"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// confirmTime is far more than a running operator needs to validate an edit.
const confirmTime = 3 * time.Second

// confirmStage fails if the operator will not act on the stage. The stage itself can make a spec valid or invalid.
func (a *app) confirmStage(ctx context.Context, server *kube.Server, r *cluster.Resource, stage int) error {
	r, err := poll(ctx, server, r, confirmTime, (*cluster.Resource).Seen)
	switch {
	case err != nil:
		return err
	case r.IgnoresStage(stage):
		return problem.New(problem.Failed, "Stage %d is not applied, because the spec is refused: %s", stage, text.Sentence(r.Refusal()))
	case !r.Seen():
		a.note("The operator has not confirmed this yet. To check, run: %s", r.Command("status"))
	case r.Refusal() != "":
		a.note("The stage is applied, but the rest of the spec is refused: %s", r.Refusal())
	}
	return nil
}

// poll reads the cluster until done is true or the timeout has passed, and returns its latest state.
func poll(ctx context.Context, server *kube.Server, r *cluster.Resource, timeout time.Duration, done func(*cluster.Resource) bool) (*cluster.Resource, error) {
	var err error
	for deadline := time.Now().Add(timeout); err == nil && !done(r) && time.Now().Before(deadline); {
		time.Sleep(directivePoll)
		r, err = server.Find(ctx, r.Name)
	}
	return r, err
}
