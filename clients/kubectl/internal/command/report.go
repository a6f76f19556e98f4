package command

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/spf13/cobra"

	"ringrift.io/kubectl-ringrift/internal/cluster"
	"ringrift.io/kubectl-ringrift/internal/doctor"
	"ringrift.io/kubectl-ringrift/internal/kube"
	"ringrift.io/kubectl-ringrift/internal/show"
	"ringrift.io/kubectl-ringrift/internal/support"
	"ringrift.io/kubectl-ringrift/internal/text"
)

// mostLines of each log go into a report.
const mostLines = 5000

func (a *app) report() *cobra.Command {
	var path string
	command := a.clusterCommand("report", "Collect a support bundle",
		`Collect a support bundle (.tar.gz) with the resource, its objects, Events, agent and operator logs, agent status and doctor's findings.

Secrets are not read. For your own containers, only the name, image and resources are included, and no logs.
Anything that you lack permission to read is skipped and listed under missing/.`,
		func(ctx context.Context, server *kube.Server, r *cluster.Resource) error {
			now := time.Now()
			name := fmt.Sprintf("ringrift-%s-%s", r.Name, now.UTC().Format("20060102T150405Z"))
			if path == "" {
				path = name + ".tar.gz"
			}
			files := &support.Files{}
			a.collect(ctx, server, r, files)
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if path == "-" {
				return files.Write(a.out, name, now)
			}
			size, err := saveAs(path, func(to io.Writer) error { return files.Write(to, name, now) })
			if err != nil {
				return err
			}
			a.say("%s: %s. Review it before you share it.", path, text.Bytes(size))
			return nil
		})
	command.Flags().StringVarP(&path, "file", "f", "", "Output file, or - for standard output (default ringrift-NAME-TIME.tar.gz)")
	return command
}

func (a *app) collect(ctx context.Context, server *kube.Server, r *cluster.Resource, files *support.Files) {
	files.Text("version.txt", "kubectl-ringrift "+a.version+"\n")
	var group sync.WaitGroup
	group.Go(func() { kubernetes(ctx, server, r, files) })
	group.Go(func() { operator(ctx, server, files) })
	facts, err := facts(ctx, server, r, r.Spec.Stage)
	if err != nil {
		files.Missing("doctor", err)
	} else {
		files.Text("doctor.txt", doctor.Draw(r.Name, r.Spec.Stage, doctor.Examine(facts), text.Screen{}))
	}
	if facts.Snapshot.Resource != nil {
		files.Text("status.txt", show.Status(facts.Snapshot, text.Screen{}))
	}
	for _, pod := range kube.Worth(r, facts.Snapshot.Pods) {
		group.Go(func() { agentFiles(ctx, server, r, pod, files) })
		group.Go(func() { logs(ctx, server, server.Namespace, pod, cluster.AgentContainer, files) })
	}
	group.Wait()
}

// kubernetes is what the API server knows.
func kubernetes(ctx context.Context, server *kube.Server, r *cluster.Resource, files *support.Files) {
	if version, err := server.Version(ctx); err != nil {
		files.Missing("kubernetes", err)
	} else {
		files.Text("kubernetes.json", string(version))
	}
	if object, err := server.Object(ctx, kube.Clusters, r.Name); err != nil {
		files.Missing("ringriftcluster", err)
	} else {
		files.Object("ringriftcluster.yaml", object.Object)
	}
	objects(ctx, server, r, files)
}

// objects are those that carry the cluster's label, the nodes, and the Events of the namespace that are about any of them.
func objects(ctx context.Context, server *kube.Server, r *cluster.Resource, files *support.Files) {
	label := cluster.Label + "=" + r.Name
	for _, kind := range []schema.GroupVersionResource{
		kube.Pods, kube.StatefulSets, kube.Services, kube.ConfigMaps, kube.Claims, kube.Budgets, kube.Policies,
	} {
		list, err := server.Objects(ctx, kind, server.Namespace, label)
		if err != nil {
			files.Missing(kind.Resource, err)
			continue
		}
		files.Object(kind.Resource+".yaml", list.UnstructuredContent())
	}
	if nodes, err := server.Objects(ctx, kube.Nodes, "", ""); err != nil {
		files.Missing("nodes", err)
	} else {
		files.Object("nodes.yaml", nodes.UnstructuredContent())
	}
	events, err := server.EventsAbout(ctx, r.Name)
	if err != nil {
		files.Missing("events", err)
		return
	}
	var lines strings.Builder
	for i := range events {
		event := &events[i]
		fmt.Fprintf(&lines, "%s %s %s %s/%s: %s\n", kube.EventTime(event).UTC().Format(time.RFC3339), event.Type, event.Reason,
			event.InvolvedObject.Kind, event.InvolvedObject.Name,
			text.Visible(support.EventMessage(event.Reason, event.InvolvedObject.FieldPath, event.Message)))
	}
	files.Text("events.txt", lines.String())
}

// agentFiles are the documents that an agent gives to everybody.
func agentFiles(ctx context.Context, server *kube.Server, r *cluster.Resource, pod string, files *support.Files) {
	ctx, cancel := context.WithTimeout(ctx, 10*time.Second)
	defer cancel()
	agent, err := server.Agent(ctx, r, pod)
	if err != nil {
		files.Missing("agent-"+pod, err)
		return
	}
	defer agent.Close()
	for _, path := range []string{"/status", "/members", "/leader", "/swim/status", "/swim/members", "/raft/status", "/metrics"} {
		document, err := agent.Get(ctx, path)
		name := "agents/" + pod + strings.ReplaceAll(path, "/swim/", "/swim-")
		name = strings.ReplaceAll(name, "/raft/", "/raft-")
		if err != nil {
			files.Missing(name, err)
			continue
		}
		if path == "/metrics" {
			files.Text(name+".txt", string(document))
			continue
		}
		var readable bytes.Buffer
		if json.Indent(&readable, document, "", "  ") != nil {
			readable.Write(document)
		}
		files.Text(name+".json", readable.String())
	}
}

// logs are of the run that is, and of the one before where there was one.
func logs(ctx context.Context, server *kube.Server, namespace, pod, container string, files *support.Files) {
	lines, err := server.Logs(ctx, namespace, pod, container, false, mostLines)
	if err != nil {
		files.Missing("log-"+pod, err)
	} else {
		files.Text("logs/"+pod+".log", string(lines))
	}
	if before, err := server.Logs(ctx, namespace, pod, container, true, mostLines); err == nil {
		files.Text("logs/"+pod+".previous.log", string(before))
	}
}

// operator finds the operator's pods wherever the user may look.
func operator(ctx context.Context, server *kube.Server, files *support.Files) {
	pods, err := server.OperatorPods(ctx)
	if err != nil && len(pods.Items) == 0 {
		files.Missing("operator", err)
		return
	}
	files.Object("operator.yaml", pods.UnstructuredContent())
	for i := range pods.Items {
		logs(ctx, server, pods.Items[i].GetNamespace(), pods.Items[i].GetName(), "operator", files)
	}
}
