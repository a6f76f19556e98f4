{{/* Name of the software, for the label app.kubernetes.io/name. */}}
{{- define "ringrift.name" -}}
{{- default "ringrift-operator" .Values.nameOverride | trunc 63 | trimSuffix "-" -}}
{{- end -}}

{{/* Name of the operator and of what belongs to it: ringrift-operator for a release called ringrift. */}}
{{- define "ringrift.fullname" -}}
{{- if .Values.fullnameOverride -}}
{{- .Values.fullnameOverride | trunc 52 | trimSuffix "-" -}}
{{- else if contains .Chart.Name .Release.Name -}}
{{- printf "%s-operator" (.Release.Name | trunc 43 | trimSuffix "-") -}}
{{- else -}}
{{- printf "%s-%s-operator" (.Release.Name | trunc 34 | trimSuffix "-") .Chart.Name -}}
{{- end -}}
{{- end -}}

{{/* What picks the operator's pods, and not the pod of helm test. */}}
{{- define "ringrift.selectorLabels" -}}
app.kubernetes.io/name: {{ include "ringrift.name" . }}
app.kubernetes.io/instance: {{ .Release.Name }}
app.kubernetes.io/component: operator
{{- end -}}

{{/* One map of several, as YAML; the later ones win, whatever they say. (merge takes false and "" for unsaid.) */}}
{{- define "ringrift.joined" -}}
{{- $all := dict -}}
{{- range . -}}
{{- range $key, $value := default (dict) . -}}
{{- $_ := set $all $key $value -}}
{{- end -}}
{{- end -}}
{{- with $all }}{{ toYaml . }}{{ end -}}
{{- end -}}

{{/* Labels of every object: a user's own win, but for those that pods and Services are selected by. */}}
{{- define "ringrift.labels" -}}
{{- include "ringrift.checkLabels" (list . "labels" (list "app.kubernetes.io/name" "app.kubernetes.io/instance")) -}}
{{- include "ringrift.joined" (list (dict
      "helm.sh/chart" (printf "%s-%s" .Chart.Name .Chart.Version | replace "+" "_")
      "app.kubernetes.io/name" (include "ringrift.name" .)
      "app.kubernetes.io/instance" .Release.Name
      "app.kubernetes.io/version" .Chart.AppVersion
      "app.kubernetes.io/managed-by" .Release.Service
      "app.kubernetes.io/part-of" "ringrift") .Values.labels) -}}
{{- end -}}

{{/* Refuses values under a key (list $ "podLabels" KEYS) that would hide the operator's pods from what selects them. */}}
{{- define "ringrift.checkLabels" -}}
{{- $selected := include "ringrift.selectorLabels" (index . 0) | fromYaml -}}
{{- $values := default (dict) (index (index . 0).Values (index . 1)) -}}
{{- range $key := index . 2 -}}
{{- if and (hasKey $values $key) (ne (toString (get $values $key)) (get $selected $key)) -}}
{{- fail (printf "%s: %s cannot be %q, because the operator's pods are selected by it and it is %q; leave it out (nameOverride and the release's name change it)" (index $ 1) $key (get $values $key) (get $selected $key)) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* The block under metadata that every object has. Takes root, name, and labels and annotations of the object's own, which win. Those under defaults lose. */}}
{{- define "ringrift.metadata" -}}
{{- $defaults := .defaults | default dict -}}
name: {{ .name }}
labels:
  {{- include "ringrift.joined" (list $defaults.labels (include "ringrift.labels" .root | fromYaml) .labels) | nindent 2 }}
{{- with include "ringrift.joined" (list $defaults.annotations .root.Values.annotations .annotations) }}
annotations:
  {{- . | nindent 2 }}
{{- end }}
{{- end -}}

{{/* Keeps the tracers of Datadog and OpenTelemetry, which cost memory, out of the chart's pods. A user's own values win. */}}
{{- define "ringrift.noTracer" -}}
labels:
  admission.datadoghq.com/enabled: "false"
annotations:
  instrumentation.opentelemetry.io/inject-java: "false"
{{- end -}}

{{- define "ringrift.serviceAccountName" -}}
{{- if .Values.serviceAccount.create -}}
{{- default (include "ringrift.fullname" .) .Values.serviceAccount.name -}}
{{- else -}}
{{- default "default" .Values.serviceAccount.name -}}
{{- end -}}
{{- end -}}

{{/* An image's reference: (list $ .Values.image). */}}
{{- define "ringrift.image" -}}
{{- $image := index . 1 -}}
{{- with $image.registry }}{{ printf "%s/" (trimSuffix "/" .) }}{{ end -}}
{{- $image.repository -}}
{{- if $image.digest }}@{{ $image.digest }}{{ else }}:{{ default (index . 0).Chart.AppVersion $image.tag }}{{ end -}}
{{- end -}}

{{/* Not empty for one of our images without a registry. Docker Hub would be asked for a name that is not ours: .Values.image */}}
{{- define "ringrift.unpublished" -}}
{{- if and (not .registry) (hasPrefix "ringrift/" .repository) }}true{{ end -}}
{{- end -}}

{{/* The agent's image. Ours comes from the operator's registry by default; another repository may name its own. */}}
{{- define "ringrift.agentImage" -}}
{{- $image := deepCopy .Values.agent.image -}}
{{- if include "ringrift.unpublished" $image }}{{ $_ := set $image "registry" .Values.image.registry }}{{ end -}}
{{- include "ringrift.image" (list . $image) -}}
{{- end -}}

{{/* The pull policy of the operator's image. */}}
{{- define "ringrift.pullPolicy" -}}
{{- if include "ringrift.unpublished" .Values.image }}Never{{ else }}{{ .Values.image.pullPolicy }}{{ end -}}
{{- end -}}

{{/* What to do if the nodes lack the images. */}}
{{- define "ringrift.registryAdvice" -}}
Images without a registry are never pulled. Unless every node has them, set image.registry: make push prints the command.
{{- end -}}

{{/* What Prometheus selects a kind of its objects by: (list $ .Values.metrics.serviceMonitor). */}}
{{- define "ringrift.selectedBy" -}}
{{- include "ringrift.joined" (list (index . 0).Values.metrics.labels (default (dict) (index . 1)).labels) -}}
{{- end -}}

{{/* The page that says what to do about an alert, at a heading of it: (list $ "no-leader"). */}}
{{- define "ringrift.runbook" -}}
{{- $page := (index . 0).Values.metrics.runbookUrl -}}
{{- default (printf "%s/blob/main/docs/on-call.md" (first (index . 0).Chart.Sources)) $page }}#{{ index . 1 }}
{{- end -}}

{{/* The lease's name is the operator's own, so that two releases in one namespace do not share one. */}}
{{- define "ringrift.lease" -}}
{{- include "ringrift.fullname" . -}}
{{- end -}}

{{/* OpenShift assigns user ids to each namespace, and refuses pods that bring others. */}}
{{- define "ringrift.podSecurityContext" -}}
{{- $ids := dict "runAsUser" 10001 "runAsGroup" 10001 "fsGroup" 10001 -}}
{{- if .Capabilities.APIVersions.Has "security.openshift.io/v1" -}}
{{- $ids = dict -}}
{{- end -}}
{{- include "ringrift.joined" (list (dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault")) $ids .Values.podSecurityContext) -}}
{{- end -}}

{{- define "ringrift.containerSecurityContext" -}}
{{- $capabilities := dict "drop" (list "ALL") -}}
{{- include "ringrift.joined" (list (dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" $capabilities) .Values.securityContext) -}}
{{- end -}}

{{/* The operator's environment as the chart sets it, without what extraEnv sets: a name can stand once. */}}
{{- define "ringrift.env" -}}
{{- $env := list (dict "name" "POD_NAME" "valueFrom" (dict "fieldRef" (dict "apiVersion" "v1" "fieldPath" "metadata.name"))) -}}
{{- $labels := list -}}
{{- range $key, $value := include "ringrift.selectedBy" (list . .Values.metrics.podMonitors) | fromYaml -}}
{{- $labels = append $labels (printf "%s=%s" $key $value) -}}
{{- end -}}
{{- $prometheus := default (dict) .Values.prometheus -}}
{{- $pullSecrets := list -}}
{{- range .Values.agent.imagePullSecrets -}}
{{- $pullSecrets = append $pullSecrets .name -}}
{{- end -}}
{{- range $pair := list
      (list "RINGRIFT_AGENT_IMAGE" (include "ringrift.agentImage" .))
      (list "RINGRIFT_AGENT_IMAGE_PULL_POLICY" .Values.agent.imagePullPolicy)
      (list "RINGRIFT_AGENT_IMAGE_PULL_SECRETS" (join "," $pullSecrets))
      (list "RINGRIFT_CLUSTER_DOMAIN" .Values.clusterDomain)
      (list "RINGRIFT_POD_MONITOR_LABELS" (join "," $labels))
      (list "RINGRIFT_HOOK_HOSTS" (join "," (default (dict) .Values.hooks).hosts))
      (list "RINGRIFT_HOOK_CA" (default (dict) .Values.hooks).ca)
      (list "RINGRIFT_PROMETHEUS_URL" $prometheus.url)
      (list "RINGRIFT_LEASE_NAME" (include "ringrift.lease" .))
      (list "RINGRIFT_PAGE" (default (dict) .Values.page).access)
      (list "QUARKUS_OPERATOR_SDK_CONTROLLERS_RINGRIFTCLUSTER_NAMESPACES" (join "," .Values.watch.namespaces))
      (list "QUARKUS_LOG_LEVEL" .Values.logging.level)
      (list "QUARKUS_LOG_CONSOLE_JSON_ENABLED" (eq .Values.logging.format "json" | toString)) -}}
{{- if index $pair 1 -}}
{{- $env = append $env (dict "name" (index $pair 0) "value" (index $pair 1)) -}}
{{- end -}}
{{- end -}}
{{- range $key := list "token" "headers" -}}
{{- $secret := default (dict) (get $prometheus (print $key "Secret")) -}}
{{- if $secret.name -}}
{{- /* Optional, because a missing Secret must hold only the roll-outs that ask, not the operator. */ -}}
{{- $ref := dict "name" $secret.name "key" (default $key $secret.key) "optional" true -}}
{{- $env = append $env (dict "name" (print "RINGRIFT_PROMETHEUS_" (upper $key)) "valueFrom" (dict "secretKeyRef" $ref)) -}}
{{- end -}}
{{- end -}}
{{- with (default (dict) $prometheus.headersSecret).name -}}
{{- $env = append $env (dict "name" "RINGRIFT_PROMETHEUS_HEADERS_REQUIRED" "value" "true") -}}
{{- end -}}
{{- $extra := dict -}}
{{- range .Values.extraEnv -}}
{{- $_ := set $extra .name true -}}
{{- end -}}
{{- $kept := list -}}
{{- range $env -}}
{{- if not (hasKey $extra .name) -}}
{{- $kept = append $kept . -}}
{{- end -}}
{{- end -}}
{{- toYaml (concat $kept .Values.extraEnv) -}}
{{- end -}}

{{/* Whether there is an API server that these objects go to: every one has this group, and Helm by itself does not know it. */}}
{{- define "ringrift.connected" -}}
{{- if .Capabilities.APIVersions.Has "apiregistration.k8s.io/v1" }}true{{ end -}}
{{- end -}}

{{/*
The watched namespaces that a role can be made in, as {there: [...], missing: [...]}: one that is gone must not keep an upgrade from the others.
Where nobody can be asked (`helm template`, GitOps tools, which may well say what the API server has) all are there.
*/}}
{{- define "ringrift.namespaces" -}}
{{- $there := list -}}
{{- $missing := list -}}
{{- if and .Values.watch.namespaces (include "ringrift.connected" .) -}}
{{- range .Values.watch.namespaces -}}
{{- $found := lookup "v1" "Namespace" "" . -}}
{{- if and $found (ne (dig "status" "phase" "" $found) "Terminating") -}}
{{- $there = append $there . -}}
{{- else -}}
{{- $missing = append $missing . -}}
{{- end -}}
{{- end -}}
{{- end -}}
{{- if and $missing (or $there (lookup "v1" "Namespace" "" .Release.Namespace)) -}}
{{- toYaml (dict "there" $there "missing" $missing) -}}
{{- else -}}
{{- toYaml (dict "there" .Values.watch.namespaces "missing" list) -}}
{{- end -}}
{{- end -}}

{{/* What the operator may do where it looks after clusters: the same for all namespaces (ClusterRole) and for some (a Role in each). */}}
{{- define "ringrift.rules" -}}
- apiGroups: [ringrift.io]
  resources: [ringriftclusters, ringriftpools]
  verbs: [get, list, watch, patch]
- apiGroups: [ringrift.io]
  resources: [ringriftclusters/status, ringriftpools/status]
  verbs: [patch]
# What it makes blocks its owner's deletion, which some clusters (OpenShift) allow only to who may do this.
- apiGroups: [ringrift.io]
  resources: [ringriftclusters/finalizers]
  verbs: [update]
- apiGroups: [""]
  resources: [services, configmaps]
  verbs: [get, list, watch, create, patch]
# The Service NAME-outside goes when spec.outside does.
- apiGroups: [""]
  resources: [services]
  verbs: [delete]
# The operator cannot list Secrets, but this lets it read and change any Secret whose name it knows.
- apiGroups: [""]
  resources: [secrets]
  verbs: [get, create, patch]
# It creates and deletes the pods of pools itself, as a ReplicaSet does.
- apiGroups: [""]
  resources: [pods]
  verbs: [get, list, watch, create, patch, delete]
# A template changes only if the quotas have room for all of its pods.
- apiGroups: [""]
  resources: [resourcequotas, limitranges]
  verbs: [list]
# Pods make way for a new template one by one, as far as disruption budgets allow.
- apiGroups: [""]
  resources: [pods/eviction]
  verbs: [create]
# A pod gets whatever volume claim has the right name: others' are looked for before there is one. Its own get spec.commonMetadata.
# The watch shows claims that are deleted while their pods run.
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [list, watch, patch]
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [get, list, watch, create, patch]
{{- if dig "correctStorage" true .Values.rbac }}
# When claim templates change, it recreates its own StatefulSet without the pods, deletes its own claims that have no volume,
# enlarges the others, and creates those that the StatefulSet's controller does not reach meanwhile.
- apiGroups: [apps]
  resources: [statefulsets]
  verbs: [delete]
- apiGroups: [""]
  resources: [persistentvolumeclaims]
  verbs: [create, patch, delete]
{{- end }}
# Only for clusters with spec.backup.
- apiGroups: [batch]
  resources: [cronjobs]
  verbs: [get, create, patch, delete]
- apiGroups: [batch]
  resources: [jobs]
  verbs: [get, list, create, patch, delete]
- apiGroups: [policy]
  resources: [poddisruptionbudgets]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [networking.k8s.io]
  resources: [networkpolicies]
  verbs: [get, list, watch, create, patch, delete]
- apiGroups: [""]
  resources: [events]
  verbs: [get, list, create, patch]
{{- if .Values.rbac.podMonitors }}
- apiGroups: [monitoring.coreos.com]
  resources: [podmonitors]
  verbs: [get, list, create, patch]
{{- end }}
{{- end -}}
