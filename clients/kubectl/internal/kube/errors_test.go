package kube

import (
	"errors"
	"testing"

	"k8s.io/client-go/rest"

	"ringrift.io/kubectl-ringrift/internal/problem"
)

func TestAMissingRightIsNamedWithTheRoleThatGivesIt(t *testing.T) {
	server := &Server{config: &rest.Config{Host: "https://example.com"}}
	for said, want := range map[string]string{
		`ringriftclusters.ringrift.io "demo" is forbidden: User "jane" cannot patch resource "ringriftclusters" in API group "ringrift.io" in the namespace "prod"`: //
		`Permission denied: jane cannot patch ringriftclusters.ringrift.io in namespace prod. The ClusterRole edit grants this permission if the chart's rbac.aggregateRoles is enabled; ` +
			`an administrator can run: kubectl create rolebinding ringrift-edit --clusterrole=edit --user=jane --namespace=prod`,
		`pods is forbidden: User "system:serviceaccount:ci:deployer" cannot list resource "pods" in API group "" in the namespace "prod"`: //
		`Permission denied: system:serviceaccount:ci:deployer cannot list pods in namespace prod. The ClusterRole view grants this permission; ` +
			`an administrator can run: kubectl create rolebinding ringrift-view --clusterrole=view --serviceaccount=ci:deployer --namespace=prod`,
		`error upgrading connection: pods "demo-0" is forbidden: User "it's me" cannot create resource "pods/portforward" in API group "" in the namespace "prod"`: //
		`Permission denied: it's me cannot create pods/portforward in namespace prod. The ClusterRole edit grants this permission; ` +
			`an administrator can run: kubectl create rolebinding ringrift-edit --clusterrole=edit --user='it'\''s me' --namespace=prod`,
		`nodes is forbidden: User "jane" cannot list resource "nodes" in API group "" at the cluster scope`: //
		`Permission denied: jane cannot list nodes at the cluster scope. No built-in namespace role grants this permission; ` +
			`an administrator can run: kubectl create clusterrole ringrift-nodes --verb=list --resource=nodes && kubectl create clusterrolebinding ringrift-nodes --clusterrole=ringrift-nodes --user=jane`,
	} {
		var known *problem.Problem
		if err := server.explain(errors.New(said)); !errors.As(err, &known) || known.Code != problem.Forbidden || known.Words != want {
			t.Errorf("got\n%v\nwant\n%s", err, want)
		}
	}
}

func TestMetricsAreSummedOverTheirLabels(t *testing.T) {
	got := readMetrics([]byte("# HELP a b\nringrift_ready 1.0\nringrift_members{state=\"alive\"} 3.0\nringrift_members{state=\"a} b\"} 2.0\nringrift_state_clock_ahead_seconds -0.5\n"))
	if got["ringrift_ready"] != 1 || got["ringrift_members"] != 5 || got["ringrift_state_clock_ahead_seconds"] != -0.5 {
		t.Errorf("got %v", got)
	}
}

func TestAClosedPortIsDistinguishedFromAnUnreachableAPIServer(t *testing.T) {
	const refused = "dial tcp 127.0.0.1:8770: connect: connection refused"
	const inPod = "error forwarding port 8770 to pod 4f2a, uid : failed to execute portforward in network namespace: " + refused
	for said, want := range map[string]string{
		inPod:   "The agent of demo-0 is not listening (connection refused). Run kubectl describe pod demo-0 -n prod for details.",
		refused: "The agent of demo-0 cannot be reached: " + refused,
	} {
		if err := (&Server{Namespace: "prod"}).explainAgent("demo-0", errors.New(said)); err.Error() != want {
			t.Errorf("got\n%v\nwant\n%s", err, want)
		}
	}
}
