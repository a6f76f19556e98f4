package show

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"ringrift.io/kubectl-ringrift/internal/cluster"
)

const (
	lastApplied = "kubectl.kubernetes.io/last-applied-configuration"
	argoCD      = "argocd-controller"
)

// KeptBy says who keeps a field of the resource, named by its path from the top, and would put it back: a GitOps tool, Helm, or the manifest of the last
// kubectl apply. Empty where nobody does.
func KeptBy(r *cluster.Resource, path ...string) string {
	for _, entry := range managers(r, path) {
		if entry.Operation == "Apply" || entry.Manager == "helm" || entry.Manager == "helm-controller" {
			return entry.Manager
		}
	}
	var manifest map[string]any
	recorded := json.Unmarshal([]byte(r.Annotations[lastApplied]), &manifest) == nil
	switch {
	case recorded && !has(manifest, "", path):
		return ""
	// By default, Argo CD applies as kubectl does. It still owns that record after a change by hand has taken the field.
	case isManagedBy(r, argoCD, path...) || isManagedBy(r, argoCD, "metadata", "annotations", lastApplied):
		return argoCD
	case recorded:
		return "the manifest of kubectl apply"
	}
	return ""
}

// RevertWarning says what will undo a change of the field; empty if nothing is known to.
func RevertWarning(r *cluster.Resource, path ...string) string {
	field := strings.Join(path, ".")
	if keeper := KeptBy(r, path...); keeper != "" {
		return fmt.Sprintf("%s is also managed by %s, which will revert a change when it is next applied. Update it there too.%s", field, keeper, toolAdvice[keeper])
	}
	// An earlier change by hand has erased the record of whether the manifest sets the field.
	if tool := DeployedBy(r); tool != "" && path[0] == "spec" && len(managers(r, path)) > 0 {
		return fmt.Sprintf("If the manifest sets %s, %s will revert a change. Update it there too.%s", field, tool, toolAdvice[tool])
	}
	return ""
}

var toolAdvice = map[string]string{
	"kustomize-controller": " Until then, stop Flux: flux suspend kustomization NAME",
	"helm-controller":      " Until then, stop Flux: flux suspend helmrelease NAME",
	argoCD:                 " Until then, turn off Argo CD's automated sync.",
	"helm":                 " Helm 4 may report a conflict instead, which --force-conflicts overrides.",
}

// LastingRollback says how to get a lower stage's protocols although Argo CD restores spec.stage, which its self-healing does within seconds.
// It returns nothing if the modes would be restored too, or if they would skip the gates of a higher stage.
func LastingRollback(r *cluster.Resource, stage int) []string {
	modes := cluster.ModesOf(stage)
	if DeployedBy(r) != argoCD || stage >= r.Spec.Stage || modes.Exceeds(r.RunningModes()) ||
		KeptBy(r, "spec", "membership", "mode") != "" || KeptBy(r, "spec", "consensus", "mode") != "" {
		return nil
	}
	const patch = `{"membership":{"mode":%s},"consensus":{"mode":%s}}`
	return []string{
		"Or set both modes, which override the stage, and which Argo CD leaves alone:",
		"  " + r.PatchCommand(fmt.Sprintf(patch, strconv.Quote(modes.Membership), strconv.Quote(modes.Consensus))),
		"Once the manifest has the stage that you want, remove them:",
		"  " + r.PatchCommand(fmt.Sprintf(patch, "null", "null")),
	}
}

// DeployedBy names the deployment tool that applies the resource; empty if a person does.
func DeployedBy(r *cluster.Resource) string {
	if tool := KeptBy(r, "spec"); !strings.Contains(tool, "kubectl") {
		return tool
	}
	return ""
}

// SetByKubectl says whether the field has a manager whose fields Flux removes.
func SetByKubectl(r *cluster.Resource, path ...string) bool {
	return KeptBy(r, path...) == "" && slices.ContainsFunc(managers(r, path), func(entry metav1.ManagedFieldsEntry) bool {
		return strings.HasPrefix(entry.Manager, "kubectl")
	})
}

func isManagedBy(r *cluster.Resource, manager string, path ...string) bool {
	return slices.ContainsFunc(managers(r, path), func(entry metav1.ManagedFieldsEntry) bool { return entry.Manager == manager })
}

func managers(r *cluster.Resource, path []string) []metav1.ManagedFieldsEntry {
	return slices.DeleteFunc(slices.Clone(r.ManagedFields), func(entry metav1.ManagedFieldsEntry) bool {
		var fields map[string]any
		return entry.FieldsV1 == nil || json.Unmarshal(entry.FieldsV1.GetRawBytes(), &fields) != nil || !has(fields, "f:", path)
	})
}

func has(object map[string]any, prefix string, path []string) bool {
	next, there := object[prefix+path[0]]
	if !there || len(path) == 1 {
		return there
	}
	inner, ok := next.(map[string]any)
	return ok && has(inner, prefix, path[1:])
}
