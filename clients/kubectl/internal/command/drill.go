package command

import (
	"context"
	"errors"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/drill"
	"ringrift.io/kubectl-ringrift/internal/kube"
	"ringrift.io/kubectl-ringrift/internal/problem"
)

// drillAnswerTime is how long the operator may take to start or refuse a drill.
const drillAnswerTime = time.Minute

// drillRun is one use of the drill command.
type drillRun struct {
	*app
	request cluster.DrillRequest
	format  *output
	yes     bool
	dryRun  bool
	within  time.Duration
	timeout time.Duration
}

func (a *app) drill() *cobra.Command {
	command := &cobra.Command{
		Use:   "drill",
		Short: "Test and time a rollback or a failover",
		Args:  cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return problem.New(problem.Usage, "Specify a drill: kubectl ringrift drill rollback, or kubectl ringrift drill failover.")
		},
	}
	command.AddCommand(
		a.drillCommand(cluster.RollbackDrill, "Roll back to a lower stage and return"),
		a.drillCommand(cluster.FailoverDrill, "Crash the leader's agent"),
	)
	return command
}

func (a *app) drillCommand(kind cluster.DrillKind, short string) *cobra.Command {
	run := &drillRun{app: a, request: cluster.DrillRequest{Kind: kind}}
	var to string
	command := a.clusterCommand(string(kind), short, short+`, and print the measured times.
The operator runs the drill, and finishes it if this command is interrupted. The spec does not change.
Exit code 3 if the drill is refused or slower than --within, and 8 if it fails.`,
		func(ctx context.Context, server *kube.Server, r *cluster.Resource) (err error) {
			if kind == cluster.RollbackDrill {
				if run.request.To, err = lowerStage(r, to); err != nil {
					return err
				}
			}
			return run.run(ctx, server, r)
		})
	run.format = addOutput(command)
	flags := command.Flags()
	flags.BoolVar(&run.yes, "yes", false, "Do not prompt for confirmation")
	flags.BoolVar(&run.dryRun, "dry-run", false, "Only print what the drill would do")
	flags.DurationVar(&run.within, "within", 0, "Exit with code 3 if electing a leader takes longer than this, such as 2s")
	flags.DurationVar(&run.timeout, "timeout", 0, "How long to wait for the drill to finish, such as 10m; 0 means no timeout")
	if kind == cluster.RollbackDrill {
		flags.StringVar(&to, "to", "", "The stage to roll back to (default: the next lower stage)")
	}
	return command
}

func lowerStage(r *cluster.Resource, word string) (int, error) {
	if r.Spec.Stage == 0 {
		return 0, problem.New(problem.Attention, "%s is at stage 0, so there is nothing to roll back.", r.Name)
	}
	if word == "" {
		return r.Spec.Stage - 1, nil
	}
	to, err := stageNumber(word)
	if err == nil && to >= r.Spec.Stage {
		err = problem.New(problem.Usage, "--to is %d, but %s is at stage %d: must be 0 to %d.", to, r.Name, r.Spec.Stage, r.Spec.Stage-1)
	}
	return to, err
}

func (d *drillRun) run(ctx context.Context, server *kube.Server, r *cluster.Resource) error {
	if d.within < 0 || d.timeout < 0 {
		return problem.New(problem.Usage, "--within and --timeout must not be negative.")
	}
	seen, err := snapshot(ctx, server, r)
	if err != nil {
		return err
	}
	preview := drill.Describe(d.request, seen)
	if d.dryRun {
		return d.showPreview(preview)
	}
	if len(preview.Obstacles) > 0 {
		return problem.New(problem.Attention, "No drill was started. %s", strings.Join(preview.Obstacles, " "))
	}
	if !d.yes {
		if err := d.confirmByName(server, r, preview.Effects, true); err != nil {
			return err
		}
	}
	d.request.At = time.Now()
	if err := annotateDrill(ctx, server, r, d.request.Annotation(r)); err != nil {
		return err
	}
	if err := d.awaitAnswer(ctx, server, r); err != nil {
		return err
	}
	if d.yes {
		for _, effect := range preview.Effects {
			d.progress(effect)
		}
	}
	result, err := d.awaitEnd(ctx, server, r)
	if err != nil {
		return err
	}
	if result.Passed() {
		d.settle(ctx, server, r.Name)
	}
	return d.showResult(result)
}

func (d *drillRun) showPreview(preview drill.Preview) error {
	if *d.format != "" {
		if err := d.json(preview); err != nil {
			return err
		}
	}
	for _, effect := range preview.Effects {
		d.progress(effect)
	}
	for _, obstacle := range preview.Obstacles {
		d.progress("Blocker: " + obstacle)
	}
	if len(preview.Obstacles) > 0 {
		return attention
	}
	return nil
}

// annotateDrill writes the request; nil removes it.
func annotateDrill(ctx context.Context, server *kube.Server, r *cluster.Resource, request any) error {
	patch := map[string]any{"metadata": map[string]any{"annotations": map[string]any{cluster.DrillAnnotation: request}}}
	_, err := server.Patch(ctx, r.Name, patch, false)
	return err
}

// ours returns the drill that this request has started, or nil.
func (d *drillRun) ours(r *cluster.Resource) *cluster.Drill {
	if latest := r.Status.Drills.Of(d.request.Kind); latest != nil && latest.Requested.Equal(d.request.At) {
		return latest
	}
	return nil
}

// awaitAnswer withdraws a request that nobody answers, so that it does not surprise anybody later.
func (d *drillRun) awaitAnswer(ctx context.Context, server *kube.Server, r *cluster.Resource) error {
	waiting, cancel := context.WithTimeout(ctx, drillAnswerTime)
	defer cancel()
	request := d.request.Annotation(r)
	err := server.Follow(waiting, r.Name, func(now *cluster.Resource) (bool, error) {
		if drills := now.Status.Drills; drills.Request == request && drills.Refusal != "" {
			return true, problem.New(problem.Attention, "%s", drills.Refusal)
		}
		return d.ours(now) != nil, nil
	})
	if err == nil || !errors.Is(waiting.Err(), context.DeadlineExceeded) {
		return err
	}
	if err := annotateDrill(ctx, server, r, nil); err != nil {
		return err
	}
	return problem.New(problem.TimedOut, "The operator did not answer within a minute, so the request was withdrawn. Check that the operator is running.")
}

// awaitEnd prints each time as soon as it is measured.
func (d *drillRun) awaitEnd(ctx context.Context, server *kube.Server, r *cluster.Resource) (*cluster.Drill, error) {
	if d.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, d.timeout)
		defer cancel()
	}
	var latest *cluster.Drill
	printed := 0
	err := server.Follow(ctx, r.Name, func(now *cluster.Resource) (bool, error) {
		if latest = d.ours(now); latest == nil {
			return true, problem.New(problem.Failed, "The status of %s no longer shows this drill.", r.Name)
		}
		for ; printed < len(latest.Times); printed++ {
			d.progress(drill.Line(latest.Times[printed]))
		}
		return latest.Finished != nil, nil
	})
	const goesOn = "The operator continues the drill, and records the result in status.drills."
	switch {
	case err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded):
		return nil, problem.New(problem.TimedOut, "The drill did not finish within %s. %s", d.timeout, goesOn)
	case err != nil && ctx.Err() != nil:
		return nil, problem.New(problem.Failed, "Interrupted. %s", goesOn)
	}
	return latest, err
}

func (d *drillRun) showResult(result *cluster.Drill) error {
	if *d.format != "" {
		if err := d.json(result); err != nil {
			return err
		}
	}
	if !result.Passed() {
		return problem.New(problem.RolledBack, "The drill did not pass. %s", result.Message)
	}
	d.progress("The drill passed. " + result.Message)
	if result.OperatorRestarted {
		d.note("The operator restarted during the drill, so the times may be too long.")
	}
	if d.request.Kind == cluster.FailoverDrill {
		d.progress("A crash is the quickest fault to detect. A lost host takes longer.")
	}
	if took := drill.UntilLeader(result); d.within > 0 && took > d.within {
		return problem.New(problem.Attention, "Electing a leader took %s, but --within allows %s.", took, d.within)
	}
	return nil
}

// progress prints a line for people, unless the output is for a program.
func (d *drillRun) progress(line string) {
	if *d.format == "" {
		d.say("%s", line)
	}
}
