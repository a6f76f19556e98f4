{{- if .Values.crds.install -}}
{{- /* Read as data, not as a template: the descriptions in it may hold what looks like one. In templates/ because Helm never
upgrades what lies in crds/; kept because deleting a type deletes every object of it. */ -}}
{{- range list "files/crd.yaml" "files/pool-crd.yaml" -}}
{{- $crd := $.Files.Get . | fromYaml -}}
{{- $labels := merge (include "ringrift.labels" $ | fromYaml) (default (dict) $crd.metadata.labels) -}}
{{- $gitOps := dict "argocd.argoproj.io/sync-options" "Prune=false,Delete=false" "kustomize.toolkit.fluxcd.io/prune" "disabled" -}}
{{- $annotations := merge (dict "helm.sh/resource-policy" "keep") (default (dict) $.Values.annotations) $gitOps (default (dict) $crd.metadata.annotations) -}}
{{- $metadata := merge (dict "labels" $labels "annotations" $annotations) $crd.metadata }}
---
{{ toYaml (merge (dict "metadata" $metadata) $crd) }}
{{- end }}
{{- end }}
