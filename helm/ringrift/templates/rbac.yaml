{{- if .Values.rbac.create -}}
{{- $name := include "ringrift.fullname" . -}}
{{- $subjects := printf "- kind: ServiceAccount\n  name: %s\n  namespace: %s" (include "ringrift.serviceAccountName" .) .Release.Namespace -}}
{{- if .Values.watch.namespaces }}
{{- range (include "ringrift.namespaces" . | fromYaml).there }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "ringrift.metadata" (dict "root" $ "name" $name) | nindent 2 }}
  namespace: {{ . }}
rules:
  {{- include "ringrift.rules" $ | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "ringrift.metadata" (dict "root" $ "name" $name) | nindent 2 }}
  namespace: {{ . }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  {{- $subjects | nindent 2 }}
---
{{- end }}
{{- else }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "ringrift.metadata" (dict "root" . "name" $name) | nindent 2 }}
rules:
  {{- include "ringrift.rules" . | nindent 2 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- include "ringrift.metadata" (dict "root" . "name" $name) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects:
  {{- $subjects | nindent 2 }}
---
{{- end }}
{{- if or (not .Values.watch.namespaces) (dig "watchNodes" false .Values.rbac) }}
# Nodes belong to no namespace. They show which pods are being drained, and whether a voter could move to another node.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "ringrift.metadata" (dict "root" . "name" (printf "%s-nodes" $name)) | nindent 2 }}
rules:
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  {{- include "ringrift.metadata" (dict "root" . "name" (printf "%s-nodes" $name)) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}-nodes
subjects:
  {{- $subjects | nindent 2 }}
---
{{- end }}
# The lease by which the operators of this release agree on the one that works, and what deleted clusters leave to the next ones of their names.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "ringrift.metadata" (dict "root" . "name" (printf "%s-lease" $name)) | nindent 2 }}
  namespace: {{ .Release.Namespace }}
rules:
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    verbs: [create]
  - apiGroups: [coordination.k8s.io]
    resources: [leases]
    resourceNames: [{{ include "ringrift.lease" . }}]
    verbs: [get, update, patch]
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [create]
  - apiGroups: [""]
    resources: [configmaps]
    resourceNames: [{{ include "ringrift.lease" . }}-former-clusters]
    verbs: [get, patch]
  # Whether there is a successor, before it ends.
  - apiGroups: [""]
    resources: [pods]
    verbs: [get, list]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  {{- include "ringrift.metadata" (dict "root" . "name" (printf "%s-lease" $name)) | nindent 2 }}
  namespace: {{ .Release.Namespace }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}-lease
subjects:
  {{- $subjects | nindent 2 }}
{{- end }}
