# Every value is described in values.schema.json too, which refuses what is not listed here.

# Names. The operator is called RELEASE-operator, with "ringrift" in between where the release's name does not say it.
nameOverride: ""
fullnameOverride: ""

# How many operators run. One works at a time, the others stand by; with only one, no leader's Service
# follows its leader for about a minute after the operator's node is lost.
replicas: 2

image:
  registry: ""                      # registry.example.com; empty: the container runtime's default
  repository: ringrift/operator
  tag: ""                           # empty: the chart's appVersion
  digest: ""                        # sha256:...; set: wins over the tag
  pullPolicy: IfNotPresent

# Secrets of the release's namespace with which the operator's image is pulled.
imagePullSecrets: []

agent:
  # The agent that new clusters get. Clusters that run keep the one they have: an upgrade of the operator restarts no pod.
  image:
    registry: ""
    repository: ringrift/agent
    tag: ""
    digest: ""
  # For clusters whose own resource says nothing about it. Pods that run are not replaced for it.
  imagePullPolicy: IfNotPresent
  # Go into the pods of all clusters, beside those of their templates. Each cluster's namespace needs Secrets of these names.
  imagePullSecrets: []

watch:
  # Where RingRiftClusters are looked after. Empty: in all namespaces, by a ClusterRole. A list: in these only, each by a Role
  # of its own, and the chart then makes no cluster-wide role at all. One that is missing is taken up when it is there and the release was upgraded.
  namespaces: []

# The DNS domain of Services, which certificates name. Empty: as the operator's own pod finds it, cluster.local nearly everywhere.
clusterDomain: ""

hooks:
  # Hosts that spec.rollout.hooks of a RingRiftCluster may name, such as [ci.example.com]. Empty: none. The operator calls them from its own place in the
  # network, so list only what everybody may call who may write RingRiftClusters.
  hosts: []
  # CA certificates in PEM that https hooks may chain to, in addition to the public CAs: --set-file hooks.ca=ca.crt
  ca: ""

prometheus:
  # The server that spec.rollout.prometheus of a RingRiftCluster asks, such as http://prometheus-operated.monitoring:9090. Empty: none.
  # Whoever may write RingRiftClusters can then run queries there. For https, hooks.ca is trusted too.
  url: ""
  # A Secret in the operator's namespace with a bearer token. Restart the operator after changing the token.
  tokenSecret:
    name: ""
    key: token
  # Likewise for other headers, such as X-Scope-OrgID or basic authentication: "Name: value" on each line.
  headersSecret:
    name: ""
    key: headers

newClusters:
  # Clusters that are created from now on need the credential for reading their state, unless spec.security.protectReads is false.
  # Existing clusters keep what they have.
  protectReads: false

crds:
  # The type RingRiftCluster: upgraded with the chart, left in place by `helm uninstall`. It is one for the whole cluster:
  # false where another release, or an administrator with `kubectl apply`, brings it.
  install: true

serviceAccount:
  create: true
  name: ""                          # empty: the operator's name; with create false: "default"
  annotations: {}

rbac:
  create: true
  # Lets the cluster's roles admin and edit change RingRiftClusters, and view read them. Cluster-wide by nature, so not made when watch.namespaces is set.
  aggregateRoles: true
  # Lets the operator make a PodMonitor for every cluster where the Prometheus operator is installed.
  podMonitors: true
  # Lets the operator delete its own StatefulSets, and create, enlarge and delete its own volume claims. It does so only when spec.storage or
  # spec.volumeClaimTemplates change, and never deletes a claim that has a volume. Without this, volumes cannot be added or enlarged.
  correctStorage: true
  # With watch.namespaces, adds a ClusterRole to list and watch nodes, which spec.work.holdDrains needs. Otherwise the operator has it anyway.
  watchNodes: false

logging:
  level: INFO                       # TRACE, DEBUG, INFO, WARN, ERROR
  format: text                      # text, json

# Security contexts of the operator's pod and container. What is set here replaces the chart's, field by field: the restricted pod security standard
# and the ids 10001, but on OpenShift those that the namespace assigns.
podSecurityContext: {}
securityContext: {}

resources:
  requests:
    cpu: 100m
    memory: 192Mi
  limits:
    memory: 256Mi

# Further environment variables of the operator's container, as in a pod. They replace the chart's of the same name.
extraEnv: []

labels: {}                          # put on every object of the chart; they replace the chart's of the same name
annotations: {}                     # put on every object of the chart
podLabels: {}
podAnnotations: {}

nodeSelector: {}
tolerations: []                     # added after yours: a node that is unreachable or not ready, for 10 s
affinity: {}
topologySpreadConstraints: []       # operators prefer different nodes, unless you give a constraint for kubernetes.io/hostname
priorityClassName: ""

podDisruptionBudget:
  enabled: false                    # of use with two replicas or more
  maxUnavailable: 1

networkPolicy:
  enabled: false                    # limits who may reach the operator's port; what it reaches itself is not limited
  from: []                          # peers as in a NetworkPolicy; empty: the release's own namespace

page:
  # Who may read the live page of all clusters, at /ui of the operator's port. port-forward: anybody with permission to forward a port
  # to its pod; network: anybody who reaches the port (networkPolicy limits that); none: nobody, there is no page.
  access: port-forward

metrics:
  # What your Prometheus selects ServiceMonitors, PodMonitors and PrometheusRules by; kube-prometheus-stack wants the name of its release: {release: NAME}.
  # Each kind has labels of its own below, which are added, and win.
  labels: {}
  serviceMonitor:
    enabled: false                  # needs the Prometheus operator
    interval: 30s
    labels: {}
  prometheusRule:
    enabled: false                  # needs the Prometheus operator
    labels: {}
    maxBackupAgeHours: 50           # raise it if a cluster's spec.backup.schedule is rarer than daily
    maxFailedWorkPercent: 10        # of a type's items that ended in the last 30 minutes; 0 alerts on every failure
    maxWorkWaitHours: 24            # behind busy workers; work that no worker takes alerts after 15 minutes
  podMonitors:
    labels: {}                      # of the PodMonitors that the operator makes for clusters, wherever the Prometheus operator is
  # The page that alerts link to, each to one of its headings: a copy of yours, say. Empty: docs/on-call.md where the chart's sources are.
  runbookUrl: ""
  dashboard:
    enabled: false                  # a ConfigMap that Grafana's sidecar loads
    labels: {grafana_dashboard: "1"}  # what the sidecar selects by
    annotations: {}                 # grafana_folder: RingRift, for instance; README.md says what Grafana needs for it
