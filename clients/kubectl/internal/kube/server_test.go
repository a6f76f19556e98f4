package kube

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/spf13/pflag"
)

const kubeconfigWithOIDC = `
apiVersion: v1
kind: Config
clusters: [{name: a, cluster: {server: "https://127.0.0.1:1"}}]
users:
- name: a
  user:
    auth-provider: {name: oidc, config: {client-id: kubectl, idp-issuer-url: "https://127.0.0.1:1"}}
contexts: [{name: a, context: {cluster: a, user: a}}]
current-context: a
`

func TestConnectAcceptsAnOIDCAuthProvider(t *testing.T) {
	path := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(path, []byte(kubeconfigWithOIDC), 0o600); err != nil {
		t.Fatal(err)
	}
	set := pflag.NewFlagSet("test", pflag.ContinueOnError)
	flags := AddFlags(set)
	if err := set.Parse([]string{"--kubeconfig", path}); err != nil {
		t.Fatal(err)
	}
	if _, err := flags.Connect(); err != nil {
		t.Fatal(err)
	}
}
