// Package command has the commands: a thin shell that asks Kubernetes, has the other packages decide and draw, and prints.
package command

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"
	"k8s.io/apimachinery/pkg/api/validation"

	"ringrift.io/kubectl-ringrift/internal/advice"
	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/kube"
	"ringrift.io/kubectl-ringrift/internal/problem"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// app is what the commands share.
type app struct {
	version string
	flags   *kube.Flags
	target  advice.Target
	in      io.Reader
	out     io.Writer
	err     io.Writer
}

// attention ends a command that has said what wants it.
var attention = &problem.Problem{Code: problem.Attention}

// kubectl asks a program of this name for completions; it is a link to this one.
const completer = "kubectl_complete-ringrift"

// Run executes a command line and returns the exit code.
func Run(version string, arguments []string, in io.Reader, out, errs io.Writer) int {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	a := &app{version: version, in: in, out: out, err: errs}
	root := a.root()
	root.SetIn(in)
	root.SetOut(out)
	root.SetErr(errs)
	words := arguments[1:]
	if filepath.Base(arguments[0]) == completer {
		words = append([]string{cobra.ShellCompRequestCmd}, words...)
	}
	root.SetArgs(words)
	err := root.ExecuteContext(ctx)
	if err == nil {
		return 0
	}
	var known *problem.Problem
	if !errors.As(err, &known) {
		// What cobra finds wrong has no code of its own.
		known = problem.New(problem.Usage, "%s. Run kubectl ringrift --help for usage.", strings.TrimSuffix(firstLine(err.Error()), "."))
	}
	if known.Words != "" {
		fmt.Fprintln(errs, a.printable(known.Words))
	}
	return known.Code
}

func firstLine(words string) string {
	line, _, _ := strings.Cut(words, "\n")
	return line
}

func (a *app) root() *cobra.Command {
	root := &cobra.Command{
		Use:   "kubectl-ringrift",
		Short: "Inspect and manage RingRiftClusters",
		Long: `Inspect and manage RingRiftClusters, using the credentials in your kubeconfig.

NAME is the name of a cluster. It is optional if the namespace has only one.

Exit codes:
` + exitCodes(),
		SilenceUsage:  true,
		SilenceErrors: true,
		Annotations:   map[string]string{cobra.CommandDisplayNameAnnotation: "kubectl ringrift"},
	}
	a.flags = kube.AddFlags(root.PersistentFlags())
	root.PersistentPreRun = func(*cobra.Command, []string) { a.target = a.flags.Target() }
	root.AddCommand(
		a.status(), a.why(), a.stage(), a.drill(),
		a.pause(), a.resume(), a.promote(), a.abort(), a.transfer(), a.cordon(), a.uncordon(),
		a.token(), a.join(), a.backup(), a.restore(), a.repair(), a.doctor(), a.report(), a.versionCommand(),
	)
	return root
}

func exitCodes() string {
	var b strings.Builder
	for _, code := range problem.Codes {
		fmt.Fprintf(&b, "  %d  %s\n", code.Code, code.Meaning)
	}
	return b.String()
}

// clusterCommand is a command about one cluster, whose name may be left out.
func (a *app) clusterCommand(use, short, long string, run func(context.Context, *kube.Server, *cluster.Resource) error) *cobra.Command {
	return &cobra.Command{
		Use:               use + " [NAME]",
		Short:             short,
		Long:              long,
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: a.completeClusters,
		RunE: func(command *cobra.Command, words []string) error {
			return a.withCluster(command.Context(), first(words), run)
		},
	}
}

func (a *app) withCluster(ctx context.Context, name string, run func(context.Context, *kube.Server, *cluster.Resource) error) error {
	name, err := clusterName(name)
	if err != nil {
		return err
	}
	server, err := a.flags.Connect()
	if err != nil {
		return err
	}
	found, err := server.Find(ctx, name)
	if err != nil {
		return err
	}
	return failed(run(ctx, server, found))
}

// failed gives an error that is none of ours the code of a failure.
func failed(err error) error {
	var known *problem.Problem
	if err == nil || errors.As(err, &known) {
		return err
	}
	return problem.New(problem.Failed, "%v", err)
}

func first(words []string) string {
	if len(words) == 0 {
		return ""
	}
	return words[0]
}

// clusterName takes rrc/demo for demo, as kubectl prints it with -o name.
func clusterName(word string) (string, error) {
	if kind, name, ok := strings.Cut(word, "/"); ok {
		kind, _, _ = strings.Cut(strings.ToLower(kind), ".")
		if kind == "rrc" || kind == "ringriftcluster" || kind == cluster.Plural {
			word = name
		}
	}
	if word == "" {
		return "", nil
	}
	if len(validation.NameIsDNSSubdomain(word, false)) > 0 {
		return "", problem.New(problem.Usage, "Invalid RingRiftCluster name %q: must consist of lower-case letters, digits, '-' and '.'.", word)
	}
	return word, nil
}

// printable returns the words as they are shown: safe for a terminal, and with advice for the Kubernetes that was asked.
func (a *app) printable(words string) string {
	return text.Visible(a.target.Apply(words))
}

// say prints a sentence.
func (a *app) say(format string, values ...any) {
	fmt.Fprintln(a.out, a.printable(fmt.Sprintf(format, values...)))
}

// note prints a remark that is no result.
func (a *app) note(format string, values ...any) {
	fmt.Fprintln(a.err, a.printable(fmt.Sprintf(format, values...)))
}

// screen is the terminal, or paper without end where there is none.
func (a *app) screen() text.Screen {
	file, ok := a.out.(*os.File)
	if !ok || !term.IsTerminal(int(file.Fd())) {
		return text.Screen{Rewrite: a.target.Apply}
	}
	width, height, err := term.GetSize(int(file.Fd()))
	if err != nil || width <= 0 || height <= 0 {
		width, height = 80, 24 // Some terminals do not know their size.
	}
	colour := os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb"
	return text.Screen{Width: width, Height: height, Colour: colour, Rewrite: a.target.Apply}
}

// output is the value of -o.
type output string

func (o *output) String() string { return string(*o) }
func (o *output) Type() string   { return "format" }
func (o *output) Set(word string) error {
	if word != "json" && word != "" {
		return errors.New("the only format is json")
	}
	*o = output(word)
	return nil
}

func addOutput(command *cobra.Command) *output {
	var format output
	command.Flags().VarP(&format, "output", "o", "Output format: json")
	_ = command.RegisterFlagCompletionFunc("output", cobra.FixedCompletions([]string{"json"}, cobra.ShellCompDirectiveNoFileComp))
	return &format
}

func (a *app) json(document any) error {
	var encoded bytes.Buffer
	encoder := json.NewEncoder(&encoded)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	if err := encoder.Encode(document); err != nil {
		return failed(err)
	}
	_, err := a.out.Write(a.target.ApplyToJSON(encoded.Bytes()))
	return failed(err)
}

func (a *app) versionCommand() *cobra.Command {
	command := &cobra.Command{
		Use:   "version",
		Short: "Print the plugin version",
		Args:  cobra.NoArgs,
	}
	format := addOutput(command)
	command.RunE = func(*cobra.Command, []string) error {
		if *format != "" {
			return a.json(map[string]string{"version": a.version})
		}
		a.say("kubectl-ringrift %s", a.version)
		return nil
	}
	return command
}

// completionTime is how long a shell waits for names.
const completionTime = 2 * time.Second

func (a *app) completeClusters(command *cobra.Command, words []string, _ string) ([]string, cobra.ShellCompDirective) {
	return a.complete(command, words, func(ctx context.Context, server *kube.Server) ([]string, error) {
		clusters, err := server.List(ctx, server.Namespace)
		var names []string
		for i := range clusters {
			names = append(names, clusters[i].Name)
		}
		return names, err
	})
}

func (a *app) completeMembers(command *cobra.Command, words []string, _ string) ([]string, cobra.ShellCompDirective) {
	return a.complete(command, words, func(ctx context.Context, server *kube.Server) ([]string, error) {
		pods, err := server.Pods(ctx, "")
		inPools, poolsError := server.PoolPods(ctx)
		var names []string
		for _, pod := range slices.Concat(pods, inPools) {
			names = append(names, pod.Name)
		}
		return names, errors.Join(err, poolsError)
	})
}

// complete offers names for the first word of a command, and none for those behind it.
func (a *app) complete(
	command *cobra.Command, words []string, names func(context.Context, *kube.Server) ([]string, error),
) ([]string, cobra.ShellCompDirective) {
	if len(words) > 0 {
		return nil, cobra.ShellCompDirectiveNoFileComp
	}
	ctx, cancel := context.WithTimeout(cmp.Or(command.Context(), context.Background()), completionTime)
	defer cancel()
	server, err := a.flags.Connect()
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	offered, err := names(ctx, server)
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	return offered, cobra.ShellCompDirectiveNoFileComp
}
