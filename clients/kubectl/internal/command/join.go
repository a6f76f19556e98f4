package command

import (
	"context"
	"crypto/rand"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/kube"
	"ringrift.io/kubectl-ringrift/internal/problem"
	"ringrift.io/kubectl-ringrift/internal/tokens"
)

const addressPoll = 500 * time.Millisecond

func (a *app) join() *cobra.Command {
	command := &cobra.Command{
		Use:   "join [CLUSTER] [NAME]",
		Short: "Print the command that connects a machine outside Kubernetes",
		Long: `Create the token NAME, and print one shell command with the address, the token and the CA. After that command,
ringrift run works on any machine that can reach the cluster's outside port (spec.outside). Many machines can use the same command.`,
		Example: `  kubectl ringrift join rented --types train --expires 30d
  kubectl ringrift join demo rented --url https://work.example.com --public-ca`,
		Args:              cobra.MaximumNArgs(2),
		ValidArgsFunction: a.completeClusters,
	}
	flags := addTokenFlags(command)
	command.Flags().StringVar(&flags.role, "role", "worker", "worker, submit or read")
	address := command.Flags().String("url", "", "The URL that the machine connects to, such as an ingress (default: the Service's address)")
	public := command.Flags().Bool("public-ca", false, "Omit the cluster's CA, because --url has a publicly trusted certificate")
	timeout := command.Flags().Duration("timeout", 5*time.Minute, "How long to wait for the load balancer's address; 0 means no timeout")
	command.RunE = func(command *cobra.Command, words []string) error {
		ctx := command.Context()
		if parsed, err := url.Parse(*address); (*address != "" || *public) && (err != nil || parsed.Scheme != "https" || parsed.Hostname() == "") {
			return problem.New(problem.Usage, "--url is %q: must be a URL such as https://work.example.com", *address)
		}
		if *timeout < 0 {
			return problem.New(problem.Usage, "--timeout is %s: it must not be negative.", *timeout)
		}
		of, name := a.joinNames(ctx, words)
		token, secret, err := flags.issue(name)
		if err != nil {
			return err
		}
		return a.withCluster(ctx, of, func(ctx context.Context, server *kube.Server, r *cluster.Resource) error {
			if r.Spec.Outside == nil {
				return problem.New(problem.Attention, "%s has no outside port. Open it: %s", r.Name, r.PatchCommand(`{"outside":{}}`))
			}
			join := tokens.Join{URLs: []string{*address}, Secret: secret, HostNames: r.Spec.Outside.HostNames, ServerName: r.Name + "." + server.Namespace + ".svc"}
			if *address == "" {
				if join.URLs, err = a.outsideAddresses(ctx, server, r, *timeout); err != nil {
					return err
				}
			}
			if !*public {
				if join.Authority, err = server.Authority(ctx, r); err != nil {
					return err
				}
			}
			if err := a.storeToken(ctx, server, r, token, join.Command()); err != nil {
				return err
			}
			a.note("Run that command on the machine, and then for example: ringrift run TYPE -- COMMAND")
			return nil
		})
	}
	return command
}

// joinNames returns the cluster and the token's name. A single word is the cluster if one has that name.
func (a *app) joinNames(ctx context.Context, words []string) (string, string) {
	madeUp := "outside-" + strings.ToLower(rand.Text()[:5])
	switch {
	case len(words) == 2:
		return words[0], words[1]
	case len(words) == 0:
		return "", madeUp
	}
	// The command connects again, and then reports what fails here.
	if server, err := a.flags.Connect(); err == nil {
		all, _ := server.List(ctx, server.Namespace)
		if slices.ContainsFunc(all, func(r cluster.Resource) bool { return r.Name == words[0] }) {
			return words[0], madeUp
		}
	}
	return "", words[0]
}

// awaitOutsideService waits until the Service exists and has its address.
func (a *app) awaitOutsideService(ctx context.Context, server *kube.Server, r *cluster.Resource, timeout time.Duration) (*corev1.Service, error) {
	for began, noted := time.Now(), false; ; noted = true {
		service, err := server.OutsideService(ctx, r)
		late := timeout > 0 && time.Since(began) >= timeout
		switch {
		case err != nil:
			return nil, problem.New(problem.Attention, "The Service %s-outside cannot be read: %v Give the address with --url.", r.Name, err)
		case service != nil && !tokens.AwaitsLoadBalancer(service, r.Spec.Outside.HostNames, time.Since(began)):
			return service, nil
		case late && service == nil:
			return nil, problem.New(problem.Attention, "The Service %s-outside does not exist after %s, so no token was created. See: %s", r.Name, timeout, r.Command("status"))
		case late:
			return nil, problem.New(problem.Attention, "The load balancer has no address after %s, so no token was created. See kubectl describe service %s -n %s, and run this again, or give --url.",
				timeout, service.Name, server.Namespace)
		case !noted:
			a.note("Waiting for the address of the Service %s-outside.", r.Name)
		}
		select {
		case <-ctx.Done():
			return nil, problem.New(problem.Failed, "Interrupted. No token was created.")
		case <-time.After(addressPoll):
		}
	}
}

func (a *app) outsideAddresses(ctx context.Context, server *kube.Server, r *cluster.Resource, timeout time.Duration) ([]string, error) {
	service, err := a.awaitOutsideService(ctx, server, r, timeout)
	if err != nil {
		return nil, err
	}
	// Nodes are only the last resort, and many users may not list them.
	nodes, _ := server.Nodes(ctx)
	urls, warning := tokens.Addresses(service, r.Spec.Outside.HostNames, nodes)
	if len(urls) == 0 {
		return nil, problem.New(problem.Attention, "The Service %s has a node port, but no node's address could be read. Give one with --url.", service.Name)
	}
	if warning != "" {
		a.note("%s Use --url to set another address.", warning)
	}
	return urls, nil
}
