// Package advice makes suggested commands act on the Kubernetes that they were given for. It is pure.
//
// It works on finished text, because much advice comes from the operator, which knows nothing of the user's kubeconfig.
package advice

import (
	"net/url"
	"regexp"
	"strings"

	"ringrift.io/kubectl-ringrift/internal/text"
)

// Flags are kubectl's flags that choose a Kubernetes, and say how to reach it. --token is left out, because it is a secret.
var Flags = []string{
	"kubeconfig", "context", "cluster", "server", "user",
	"certificate-authority", "client-certificate", "client-key", "tls-server-name", "insecure-skip-tls-verify",
}

// helmFlags has Helm's names of the flags that it knows.
var helmFlags = map[string]string{
	"kubeconfig":               "kubeconfig",
	"context":                  "kube-context",
	"server":                   "kube-apiserver",
	"certificate-authority":    "kube-ca-file",
	"tls-server-name":          "kube-tls-server-name",
	"insecure-skip-tls-verify": "kube-insecure-skip-tls-verify",
}

// Target has the values of those Flags that the user gave.
type Target map[string]string

// These patterns match a program and what follows it. The verbs tell a command from a sentence that only names the program.
var (
	plugin  = regexp.MustCompile(`\b(kubectl ringrift)( [a-z])`)
	kubectl = regexp.MustCompile(`\b(kubectl)( (?:annotate|apply|auth|config|cordon|cp|create|debug|delete|describe|drain|edit|events|exec|` +
		`get|label|logs|patch|port-forward|replace|rollout|scale|set|taint|top|uncordon|wait) )`)
	flux   = regexp.MustCompile(`\b(flux)( (?:reconcile|resume|suspend) )`)
	helm   = regexp.MustCompile(`\b(helm)( (?:install|rollback|uninstall|upgrade) ringrift )`)
	python = regexp.MustCompile(`\bringrift --url (kube://\S+)`)
)

// Apply adds the flags to each command in the text. They come first, so that a partly copied command has them too.
func (t Target) Apply(words string) string {
	if len(t) == 0 {
		return words
	}
	flags := t.arguments(func(name string) string { return name })
	for _, command := range []*regexp.Regexp{plugin, kubectl, flux} {
		words = insert(command, words, flags)
	}
	words = insert(helm, words, t.arguments(func(name string) string { return helmFlags[name] }))
	return python.ReplaceAllStringFunc(words, t.pythonCommand)
}

// arguments leaves out a flag that has no name in that program.
func (t Target) arguments(nameOf func(string) string) string {
	var b strings.Builder
	for _, flag := range Flags {
		value, given := t[flag]
		switch name := nameOf(flag); {
		case !given || name == "":
		case flag == "insecure-skip-tls-verify":
			b.WriteString(" --" + name + "=" + value)
		default:
			b.WriteString(" --" + name + " " + text.ShellWord(value))
		}
	}
	return b.String()
}

func insert(command *regexp.Regexp, words, flags string) string {
	return command.ReplaceAllString(words, "${1}"+strings.ReplaceAll(flags, "$", "$$")+"${2}")
}

// pythonCommand serves the command ringrift, which takes the context from its address, and the kubeconfig from the environment.
func (t Target) pythonCommand(command string) string {
	address := python.FindStringSubmatch(command)[1]
	if context, given := t["context"]; given {
		address += "?context=" + strings.ReplaceAll(url.QueryEscape(context), "+", "%20")
	}
	command = "ringrift --url " + text.ShellWord(address)
	if path, given := t["kubeconfig"]; given {
		return "KUBECONFIG=" + text.ShellWord(path) + " " + command
	}
	return command
}
