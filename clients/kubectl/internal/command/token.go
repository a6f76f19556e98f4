package command

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/kube"
	"ringrift.io/kubectl-ringrift/internal/problem"
	"ringrift.io/kubectl-ringrift/internal/text"
	"ringrift.io/kubectl-ringrift/internal/tokens"
)

func (a *app) token() *cobra.Command {
	command := &cobra.Command{
		Use:   "token",
		Short: "Create, list and revoke tokens with limited permissions",
		Args:  cobra.NoArgs,
		RunE:  func(command *cobra.Command, _ []string) error { return command.Help() },
	}
	command.AddCommand(a.createToken(), a.listTokens(), a.revokeToken())
	return command
}

// tokenFlags are the rights of a new token.
type tokenFlags struct {
	command *cobra.Command
	role    string
	types   []string
	expires string
	lease   time.Duration
}

func addTokenFlags(command *cobra.Command) *tokenFlags {
	f := &tokenFlags{command: command}
	command.Flags().StringSliceVar(&f.types, "types", nil, "Comma-separated work types that the token may use (default: all)")
	command.Flags().StringVar(&f.expires, "expires", "", "When the token expires, such as 12h, 30d or 2030-01-31 (default: never)")
	command.Flags().DurationVar(&f.lease, "lease", tokens.DefaultLease, "How long a worker keeps its work items without reaching the cluster")
	return f
}

// issue returns a token and its secret. A flag that is given but empty is an error: a script's unset variable must not widen the rights.
func (f *tokenFlags) issue(name string) (tokens.Token, string, error) {
	token := tokens.Token{Name: name, Role: f.role, Created: time.Now()}
	for _, workType := range f.types {
		token.Types = append(token.Types, strings.TrimSpace(workType))
	}
	changed := f.command.Flags().Changed
	if changed("types") && len(f.types) == 0 {
		return token, "", problem.New(problem.Usage, "--types is empty: name work types, or leave it out for all types.")
	}
	if f.role == "worker" {
		token.LeaseSeconds = int(f.lease / time.Second)
	} else if changed("lease") {
		return token, "", problem.New(problem.Usage, "--lease is only for --role worker.")
	}
	var err error
	if changed("expires") {
		if token.Expires, err = tokens.ParseExpiry(f.expires, token.Created); err != nil {
			return token, "", problem.New(problem.Usage, "%v.", err)
		}
	}
	secret, err := token.Issue()
	if err != nil {
		return token, "", problem.New(problem.Usage, "%v.", err)
	}
	return token, secret, nil
}

func (a *app) createToken() *cobra.Command {
	command := &cobra.Command{
		Use:   "create [CLUSTER] NAME --role worker|submit|read",
		Short: "Create a token and print it",
		Long:  "Create a token and print it to standard output. Only its hash is stored, so it cannot be shown again.",
		Example: `  kubectl ringrift token create ci --role submit --types train,evaluate --expires 90d
  kubectl ringrift token create demo dashboard --role read > token.txt`,
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: a.completeClusters,
	}
	flags := addTokenFlags(command)
	command.Flags().StringVar(&flags.role, "role", "", "worker: claims and reports work; submit: adds and follows work; read: read-only")
	_ = command.RegisterFlagCompletionFunc("role", cobra.FixedCompletions(tokens.Roles, cobra.ShellCompDirectiveNoFileComp))
	command.RunE = func(command *cobra.Command, words []string) error {
		token, secret, err := flags.issue(words[len(words)-1])
		if err != nil {
			return err
		}
		return a.withCluster(command.Context(), first(words[:len(words)-1]), func(ctx context.Context, server *kube.Server, r *cluster.Resource) error {
			return a.storeToken(ctx, server, r, token, secret)
		})
	}
	return command
}

// storeToken prints the line that has the secret as soon as the token exists, and then waits for the agents.
func (a *app) storeToken(ctx context.Context, server *kube.Server, r *cluster.Resource, token tokens.Token, line string) error {
	err := server.ChangeTokens(ctx, r, func(stored map[string][]byte) error {
		if _, exists := stored[token.Name]; exists {
			return problem.New(problem.Attention, "%s has a token %s already. Choose another name, or revoke it, which locks its users out: %s", r.Name, token.Name, r.Command("token revoke", token.Name))
		}
		if len(stored) >= tokens.MaxTokens {
			return problem.New(problem.Attention, "%s has %d tokens, which is the limit. Revoke some; many machines can share one token.", r.Name, len(stored))
		}
		stored[token.Name] = token.Encode()
		return nil
	})
	if err != nil {
		return err
	}
	if _, err := fmt.Fprintln(a.out, line); err != nil {
		return err
	}
	a.note("Created the %s token %s. It cannot be shown again.", token.Role, token.Name)
	if err := a.awaitTokens(ctx, server, r); err != nil {
		a.note("It may not work yet: %v", err)
	}
	return nil
}

func (a *app) revokeToken() *cobra.Command {
	return &cobra.Command{
		Use:   "revoke [CLUSTER] NAME",
		Short: "Revoke a token",
		Long: "Revoke a token, and wait until the agents reject it (exit code 4 if they do not). Its workers stop, and their " +
			"work items return to the queue.",
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: a.completeClusters,
		RunE: func(command *cobra.Command, words []string) error {
			name := words[len(words)-1]
			return a.withCluster(command.Context(), first(words[:len(words)-1]), func(ctx context.Context, server *kube.Server, r *cluster.Resource) error {
				existed := false
				// The operator is told in any case, so that a repeat finishes a revocation that was interrupted.
				err := server.ChangeTokens(ctx, r, func(stored map[string][]byte) error {
					_, existed = stored[name]
					delete(stored, name)
					return nil
				})
				if err != nil {
					return err
				}
				if !existed {
					return problem.New(problem.NotFound, "%s has no token %q. %s shows its tokens.", r.Name, name, r.Command("token list"))
				}
				if err := a.awaitTokens(ctx, server, r); err != nil {
					return problem.New(problem.TimedOut, "The token %s was removed, but may still work: %v", name, err)
				}
				a.say("The token %s is revoked.", name)
				return nil
			})
		},
	}
}

func (a *app) listTokens() *cobra.Command {
	var format *output
	command := a.clusterCommand("list", "List tokens and their permissions", "", func(ctx context.Context, server *kube.Server, r *cluster.Resource) error {
		stored, err := server.Tokens(ctx, r)
		switch {
		case err != nil:
			return err
		case *format != "":
			return a.json(tokens.Decode(stored))
		case len(stored) == 0:
			a.note("%s has no limited tokens. To create one, run: %s", r.Name, r.Command("token create", "NAME", "--role", "ROLE"))
			return nil
		}
		table := tabwriter.NewWriter(a.out, 0, 0, 3, ' ', 0)
		fmt.Fprintln(table, "NAME\tROLE\tTYPES\tCREATED\tEXPIRES")
		for _, token := range tokens.Decode(stored) {
			expires := timeOr(token.Expires, "never")
			if token.IsExpired(time.Now()) {
				expires += " (expired)"
			}
			types := cmp.Or(text.Visible(strings.Join(token.Types, ",")), "(all)")
			fmt.Fprintf(table, "%s\t%s\t%s\t%s\t%s\n", token.Name, text.Visible(token.Role), types, timeOr(token.Created, "unknown"), expires)
		}
		return table.Flush()
	})
	format = addOutput(command)
	return command
}

func timeOr(at time.Time, otherwise string) string {
	if at.IsZero() {
		return otherwise
	}
	return at.UTC().Format(time.RFC3339)
}
