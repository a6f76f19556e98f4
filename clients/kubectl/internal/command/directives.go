package command

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/kube"
	"ringrift.io/kubectl-ringrift/internal/problem"
	"ringrift.io/kubectl-ringrift/internal/show"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// directivePoll replaces a watch, so that the command needs no right to watch.
const directivePoll = 250 * time.Millisecond

var rolloutPath = []string{"metadata", "annotations", cluster.RolloutAnnotation}

// directive is one use of pause, resume, promote or abort. Each reports what the operator did, not what it was asked.
type directive struct {
	*app
	server  *kube.Server
	timeout time.Duration
	// sent is the annotation's new value; empty if it was removed.
	sent string
}

func (a *app) directiveCommand(name, short, long string, run func(*directive, context.Context, *cluster.Resource) error) *cobra.Command {
	d := &directive{app: a}
	command := a.clusterCommand(name, short, long, func(ctx context.Context, server *kube.Server, r *cluster.Resource) error {
		if d.timeout <= 0 {
			return problem.New(problem.Usage, "--timeout is %s, but must be positive.", d.timeout)
		}
		d.server = server
		return run(d, ctx, r)
	})
	command.Flags().DurationVar(&d.timeout, "timeout", time.Minute, "How long to wait for the operator to act")
	return command
}

func (a *app) pause() *cobra.Command {
	return a.directiveCommand("pause", "Pause roll-outs and pod replacement; the stage can still be lowered", "", (*directive).runPause)
}

func (a *app) resume() *cobra.Command {
	return a.directiveCommand("resume", "Resume a paused cluster", "", (*directive).runResume)
}

func (a *app) promote() *cobra.Command {
	return a.directiveCommand("promote", "Skip the current soak, or retry a failed roll-out",
		"Skip the current soak, or retry a failed roll-out. This also resumes a paused cluster.\n"+
			"It skips no gate, query or hook: exit code 3 if one of them blocks the next stage.", (*directive).runPromote)
}

func (a *app) abort() *cobra.Command {
	return a.directiveCommand("abort", "Abort a roll-out or soak, and keep the last good stage", "", (*directive).runAbort)
}

func (d *directive) runPause(ctx context.Context, r *cluster.Resource) error {
	paused := func(now *cluster.Resource) bool { return now.Status.Rollout.PausedSince != nil }
	if err := d.takeOverPause(ctx, r); err != nil {
		return err
	}
	if show.IsPaused(r) && paused(r) {
		d.say("%s is already paused.", r.Name)
	} else {
		if _, err := d.send(ctx, r, "pause", paused); err != nil {
			return err
		}
		d.say("%s paused. To continue, run: %s", r.Name, r.Command("resume"))
	}
	d.say("A pause does not stop scaling, node drains or a lower stage.")
	if workload := r.Spec.WorkloadRef; workload != nil {
		d.say("It does not stop a rolling update of StatefulSet %s either, whether under way or new: Kubernetes replaces those pods. To halt that, run:", workload.Name)
		d.say(`  kubectl patch statefulset -n %s %s --field-manager=on-call -p '{"spec":{"updateStrategy":{"rollingUpdate":{"partition":1000}}}}'`, r.Namespace, workload.Name)
		d.say("If its manifest sets the partition, change that too. Set it back yourself, because resume does not.")
	}
	return nil
}

// takeOverPause protects an existing pause from Flux. Only a change of its value gives a field to another manager.
func (d *directive) takeOverPause(ctx context.Context, r *cluster.Resource) error {
	if !show.IsPaused(r) || !show.SetByKubectl(r, rolloutPath...) {
		return nil
	}
	pause := r.Annotations[cluster.RolloutAnnotation]
	if _, err := d.annotate(ctx, r, pause+" "); err != nil {
		return err
	}
	_, err := d.annotate(ctx, r, pause)
	return err
}

func (d *directive) annotate(ctx context.Context, r *cluster.Resource, value any) (*cluster.Resource, error) {
	patch := map[string]any{"metadata": map[string]any{"annotations": map[string]any{cluster.RolloutAnnotation: value}}}
	return d.server.Patch(ctx, r.Name, patch, false)
}

func (d *directive) runResume(ctx context.Context, r *cluster.Resource) error {
	if !show.IsPaused(r) {
		d.say("%s is not paused.", r.Name)
		return nil
	}
	if _, err := d.send(ctx, r, "", func(now *cluster.Resource) bool { return now.Status.Rollout.PausedSince == nil }); err != nil {
		return err
	}
	d.say("%s resumed.", r.Name)
	return nil
}

func (d *directive) runPromote(ctx context.Context, r *cluster.Resource) error {
	rollout := r.Status.Rollout
	if soaks := rollout.Direction == "" && isBelowTarget(r); !soaks && rollout.FailedGeneration == nil {
		return d.promoteWithoutSoak(ctx, r)
	}
	now, err := d.send(ctx, r, "promote", func(now *cluster.Resource) bool {
		waiting := now.Status.Rollout.WaitingFor
		return d.isDone(now) || now.Seen() && (slices.Contains(waiting, "HoldWhile") || slices.Contains(waiting, "FailIf"))
	})
	after := now.Status.Rollout
	switch {
	case now != r && !d.isDone(now) && len(after.WaitingFor) > 0:
		return problem.New(problem.Attention, "%s was not promoted: %s It will be once that is resolved or removed from the spec. "+
			"To withdraw the request, run: kubectl annotate -n %s rrc %s %s-", r.Name, text.Sentence(after.Message), r.Namespace, r.Name, cluster.RolloutAnnotation)
	case err != nil:
		return err
	case after.Direction != "Up" && after.To <= rollout.To && isBelowTarget(now):
		return problem.New(problem.Attention, "%s was not promoted: %s", r.Name, standstill(now))
	case rollout.FailedGeneration != nil:
		d.say("%s is retrying stage %d.", r.Name, r.Spec.Stage)
	default:
		d.say("%s is moving to stage %d.", r.Name, after.To)
	}
	return nil
}

func (d *directive) promoteWithoutSoak(ctx context.Context, r *cluster.Resource) error {
	if show.IsPaused(r) {
		return d.runResume(ctx, r)
	}
	if r.Status.Phase == "Degraded" || slices.Contains(r.Status.Rollout.WaitingFor, "PrometheusAnswers") {
		return problem.New(problem.Attention, "%s was not promoted, because promote skips no gate: %s", r.Name, standstill(r))
	}
	d.say("%s has no soak to skip and no failed roll-out to retry.", r.Name)
	return nil
}

func (d *directive) runAbort(ctx context.Context, r *cluster.Resource) error {
	rollout := r.Status.Rollout
	waits := isBelowTarget(r) || rollout.Direction == "Down" && rollout.To < r.Spec.Stage
	if rollout.Direction != "Up" && !waits && rollout.FailedGeneration == nil {
		d.say("%s has no roll-out to abort.", r.Name)
		return nil
	}
	now, err := d.send(ctx, r, "abort", d.isDone)
	if err != nil {
		return err
	}
	if now.Status.Rollout.FailedGeneration == nil {
		return problem.New(problem.Attention, "Nothing was aborted: %s To keep %s at a lower stage, run: %s", standstill(now), r.Name, r.Command("stage", "STAGE"))
	}
	verb := "is rolling back to"
	if rollout.Direction == "" {
		verb = "stays at"
	}
	d.say("%s %s stage %d, and will not retry stage %d until you change the spec or run: %s", r.Name, verb, now.Status.Rollout.To, r.Spec.Stage, r.Command("promote"))
	if stage := now.Status.Rollout.To; stage < r.Spec.Stage {
		d.say("A new image or variable in the spec is such a change. To hold stage %d for good, set spec.stage to %[1]d in the manifest. "+
			"Without a manifest, run: %s", stage, r.Command("stage", strconv.Itoa(stage)))
	} else {
		d.say("To keep the present voters for good, undo their change in the manifest.")
	}
	return nil
}

// send writes the word into the annotation, or removes it if the word is empty, and waits for the answer.
// It returns the latest state of the cluster, which is r itself if a request failed.
func (d *directive) send(ctx context.Context, r *cluster.Resource, word string, answered func(*cluster.Resource) bool) (*cluster.Resource, error) {
	var value any
	if word != "" {
		d.sent = show.Directive(word, r, time.Now().UTC().Format(time.RFC3339))
		value = d.sent
	}
	latest, err := d.annotate(ctx, r, value)
	if err != nil {
		return r, err
	}
	d.warnOfRevert(r, rolloutPath...)
	if show.IsPaused(r) && word != "" && word != "pause" {
		d.note("%s ends the pause of %s.", word, r.Name)
	}
	if latest, err = poll(ctx, d.server, latest, d.timeout, answered); err != nil {
		return r, err
	}
	if !answered(latest) {
		return latest, problem.New(problem.TimedOut, "The operator did not act within %s, and the request stays in place. Last status: %s "+
			"Check that the operator runs: kubectl get pods -A -l app.kubernetes.io/component=operator", d.timeout, standstill(latest))
	}
	return latest, nil
}

// isDone says whether the operator has acted on promote or abort: it records the annotation, and then removes it.
func (d *directive) isDone(r *cluster.Resource) bool {
	return r.Status.Rollout.Directive == d.sent || r.Annotations[cluster.RolloutAnnotation] != d.sent
}

func isBelowTarget(r *cluster.Resource) bool {
	return r.Status.Stage != nil && *r.Status.Stage < r.Spec.Stage
}

// standstill is the operator's explanation of why the cluster does not move.
func standstill(r *cluster.Resource) string {
	return text.Sentence(cmp.Or(r.Refusal(), r.Status.Rollout.Message))
}
