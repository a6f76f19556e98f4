package kube

import (
	"context"
	"errors"
	"fmt"
	"net"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/problem"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// explain puts an error of Kubernetes' client into words that name a way out. Problems stay as they are.
func (s *Server) explain(err error) error {
	var known *problem.Problem
	if err == nil || errors.As(err, &known) {
		return err
	}
	if right, ok := missingRight(err.Error()); ok {
		return problem.New(problem.Forbidden, "%s", right.words())
	}
	var network net.Error
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		return problem.New(problem.TimedOut, "The request to the API server at %s timed out. Try a longer --request-timeout.", s.config.Host)
	case errors.Is(err, context.Canceled):
		return problem.New(problem.Failed, "Interrupted.")
	case apierrors.IsUnauthorized(err):
		return problem.New(problem.Forbidden, "Authentication to the API server at %s failed: the credentials of context %q are missing or expired. Log in "+
			"again, or choose another --context (kubectl config get-contexts).", s.config.Host, s.context)
	case apierrors.IsForbidden(err):
		return problem.New(problem.Forbidden, "Forbidden by the API server: %v", err)
	case apierrors.IsInvalid(err), apierrors.IsBadRequest(err):
		return problem.New(problem.Usage, "The API server rejected the request: %v", err)
	case errors.As(err, &network), strings.Contains(err.Error(), "x509:"), strings.Contains(err.Error(), "tls:"):
		return problem.New(problem.Unreachable, "The API server at %s (context %q) cannot be reached: %v. Check --context (kubectl config get-contexts).", s.config.Host, s.context, err)
	default:
		return problem.New(problem.Failed, "%v", err)
	}
}

// right is what somebody may not do.
type right struct {
	user, verb, resource, group, namespace string
}

var forbidden = regexp.MustCompile(`User "([^"]*)" cannot (\w+) resource "([^"]+)" in API group "([^"]*)"(?: in the namespace "([^"]+)")?`)

func missingRight(words string) (right, bool) {
	found := forbidden.FindStringSubmatch(words)
	if found == nil {
		return right{}, false
	}
	return right{found[1], found[2], found[3], found[4], found[5]}, true
}

func (r right) words() string {
	where := "at the cluster scope"
	if r.namespace != "" {
		where = "in namespace " + r.namespace
	}
	resource := r.resource
	if r.group != "" {
		resource += "." + r.group
	}
	words := fmt.Sprintf("Permission denied: %s cannot %s %s %s.", r.user, r.verb, resource, where)
	role := r.role()
	if role == "" || r.namespace == "" {
		return words + fmt.Sprintf(" No built-in namespace role grants this permission; an administrator can run: kubectl create clusterrole "+
			"ringrift-%[1]s --verb=%[2]s --resource=%[3]s && kubectl create clusterrolebinding ringrift-%[1]s "+
			"--clusterrole=ringrift-%[1]s %[4]s", r.resource, r.verb, resource, r.subject())
	}
	words += fmt.Sprintf(" The ClusterRole %s grants this permission", role)
	if r.group == cluster.Group {
		words += " if the chart's rbac.aggregateRoles is enabled"
	}
	return words + fmt.Sprintf("; an administrator can run: kubectl create rolebinding ringrift-%s --clusterrole=%s %s --namespace=%s",
		role, role, r.subject(), r.namespace)
}

// role is the weakest of Kubernetes' own roles that gives the right; empty where none does.
func (r right) role() string {
	reads := slices.Contains([]string{"get", "list", "watch"}, r.verb)
	switch r.resource {
	case "nodes", "namespaces", "customresourcedefinitions":
		return ""
	case "secrets", "pods/portforward":
		return "edit"
	}
	if reads {
		return "view"
	}
	return "edit"
}

func (r right) subject() string {
	if account, ok := strings.CutPrefix(r.user, "system:serviceaccount:"); ok {
		return "--serviceaccount=" + account
	}
	return "--user=" + text.ShellWord(r.user)
}
