{{/*
The user's topology spread constraints, and one that prefers different nodes unless the user has one for nodes.
It counts only pods of one revision. Anti-affinity also avoids the outgoing pods, so an upgrade could put both operators on one node.
*/}}
{{- define "ringrift.spreading" -}}
{{- $needed := gt (int .Values.replicas) 1 }}
{{- range .Values.topologySpreadConstraints }}
{{- $needed = and $needed (ne (toString .topologyKey) "kubernetes.io/hostname") }}
{{ list . | toYaml }}
{{- end }}
{{- if $needed }}
- topologyKey: kubernetes.io/hostname
  maxSkew: 1
  whenUnsatisfiable: ScheduleAnyway
  matchLabelKeys: [pod-template-hash]
  labelSelector:
    matchLabels:
      {{- include "ringrift.selectorLabels" . | nindent 6 }}
{{- end }}
{{- end }}
