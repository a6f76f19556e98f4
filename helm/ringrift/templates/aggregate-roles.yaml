{{- if and .Values.rbac.create .Values.rbac.aggregateRoles (not .Values.watch.namespaces) -}}
{{- /* What the people of a namespace may do with RingRiftClusters follows the role they have there already. */ -}}
{{- $name := include "ringrift.fullname" . -}}
{{- $admin := dict "rbac.authorization.k8s.io/aggregate-to-admin" "true" -}}
{{- $edit := dict "rbac.authorization.k8s.io/aggregate-to-edit" "true" -}}
{{- $view := dict "rbac.authorization.k8s.io/aggregate-to-view" "true" -}}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "ringrift.metadata" (dict "root" . "name" (printf "%s-edit" $name) "labels" (merge (dict) $admin $edit)) | nindent 2 }}
rules:
  - apiGroups: [ringrift.io]
    resources: [ringriftclusters, ringriftpools]
    verbs: [create, update, patch, delete, deletecollection]
  - apiGroups: [ringrift.io]
    resources: [ringriftclusters/scale, ringriftpools/scale]
    verbs: [get, update, patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  {{- include "ringrift.metadata" (dict "root" . "name" (printf "%s-view" $name) "labels" (merge (dict) $admin $edit $view)) | nindent 2 }}
rules:
  - apiGroups: [ringrift.io]
    resources: [ringriftclusters, ringriftclusters/status, ringriftpools, ringriftpools/status]
    verbs: [get, list, watch]
{{- end }}
