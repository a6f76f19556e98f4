# values.schema.json describes every value too, and rejects unknown ones.

# The operator is named RELEASE-operator, or RELEASE-ringrift-operator if the release name does not contain "ringrift".
nameOverride: ""
fullnameOverride: ""

# The number of operator pods. One is active, and the others are standbys. With only one, leader Services
# are not updated for about a minute after the operator's node is lost.
replicas: 2

image:
  registry: ""                      # registry.example.com; empty: ringrift/* is never pulled, and must be on the nodes
  repository: ringrift/operator
  tag: ""                           # empty: the chart's appVersion
  digest: ""                        # sha256:...; overrides the tag
  pullPolicy: IfNotPresent

# Image pull secrets for the operator, in the release's namespace.
imagePullSecrets: []

agent:
  # The agent image of new clusters. Existing clusters keep theirs, so upgrading the operator restarts no pod.
  image:
    registry: ""                    # empty: ringrift/* comes from image.registry
    repository: ringrift/agent
    tag: ""
    digest: ""
  # The default of spec.agent.imagePullPolicy. A change does not replace running pods.
  imagePullPolicy: IfNotPresent
  # Added to the pods of all clusters. These Secrets must exist in each cluster's namespace.
  imagePullSecrets: []

watch:
  # The namespaces to watch. Empty: all, with a ClusterRole. Otherwise the chart creates a Role in each namespace instead.
  # A namespace that does not exist is skipped: create it, and run helm upgrade.
  namespaces: []

# The DNS domain of Services, used in certificates. Empty: detected automatically (usually cluster.local).
clusterDomain: ""

hooks:
  # Hosts that spec.rollout.hooks of a RingRiftCluster may name, such as [ci.example.com]. Empty: none. Anybody who can edit a
  # RingRiftCluster can make the operator's pod call these hosts, so list only hosts for which that is safe.
  hosts: []
  # CA certificates in PEM that https hooks may chain to, in addition to the public CAs: --set-file hooks.ca=ca.crt
  ca: ""

prometheus:
  # The Prometheus server for the queries in spec.rollout.prometheus, such as http://prometheus-operated.monitoring:9090. Empty: none.
  # Anybody who can edit a RingRiftCluster can then run queries there. For https, hooks.ca is trusted too.
  url: ""
  # A Secret in the operator's namespace with a bearer token. Restart the operator after changing the token.
  tokenSecret:
    name: ""
    key: token
  # Likewise for other headers, such as X-Scope-OrgID or basic authentication: "Name: value" on each line.
  headersSecret:
    name: ""
    key: headers

crds:
  # Install and upgrade the CRDs with the chart. `helm uninstall` keeps them. CRDs are cluster-wide,
  # so set this to false if another release or an administrator installs them.
  install: true

serviceAccount:
  create: true
  name: ""                          # empty: the operator's name; with create false: "default"
  annotations: {}

rbac:
  create: true
  # Lets the built-in roles admin and edit change RingRiftClusters, and view read them. This is cluster-wide, so it is ignored if watch.namespaces is set.
  aggregateRoles: true
  # Lets the operator create a PodMonitor for every cluster, if the Prometheus operator is installed.
  podMonitors: true
  # Lets the operator delete its own StatefulSets, and create, enlarge and delete its own volume claims. It does so only when spec.storage or
  # spec.volumeClaimTemplates change, and never deletes a claim that has a volume. Without this, volumes cannot be added or enlarged.
  correctStorage: true
  # With watch.namespaces, adds a ClusterRole to list and watch nodes, which spec.work.holdDrains needs. Otherwise the operator has it anyway.
  watchNodes: false

logging:
  level: INFO                       # TRACE, DEBUG, INFO, WARN, ERROR
  format: text                      # text, json

# Security contexts of the operator's pod and container. Each field set here overrides the default: the restricted pod security standard
# and the user and group id 10001. On OpenShift, the namespace assigns the ids.
podSecurityContext: {}
securityContext: {}

resources:
  requests:
    cpu: 100m
    memory: 192Mi
  limits:
    memory: 256Mi

# Additional environment variables of the operator's container, as in a pod. They override the chart's variables.
extraEnv: []

labels: {}                          # added to every object of the chart; they override the chart's labels
annotations: {}                     # added to every object of the chart
podLabels: {}
podAnnotations: {}

nodeSelector: {}
tolerations: []                     # the chart also tolerates an unreachable or not-ready node for 10 s
affinity: {}
topologySpreadConstraints: []       # operators prefer different nodes, unless you give a constraint for kubernetes.io/hostname
priorityClassName: ""

podDisruptionBudget:
  enabled: false                    # useful with two replicas or more
  maxUnavailable: 1

networkPolicy:
  enabled: false                    # restricts ingress to the operator's port; egress is not restricted
  from: []                          # peers as in a NetworkPolicy; empty: the release's own namespace

page:
  # Who may read the live page of all clusters, at /ui of the operator's port. port-forward: anybody with permission to forward a port
  # to its pod; network: anybody who reaches the port (networkPolicy limits that); none: nobody, there is no page.
  access: port-forward

metrics:
  # Labels by which your Prometheus selects ServiceMonitors, PodMonitors and PrometheusRules. kube-prometheus-stack needs its release name: {release: NAME}.
  # The labels of each kind below are added, and take precedence.
  labels: {}
  serviceMonitor:
    enabled: false                  # needs the Prometheus operator
    interval: 30s
    labels: {}
  prometheusRule:
    enabled: false                  # needs the Prometheus operator
    labels: {}
    maxBackupAgeHours: 50           # raise it if a cluster's spec.backup.schedule runs less often than daily
    maxFailedWorkPercent: 10        # of a type's items that ended in the last 30 minutes; 0 alerts on every failure
    maxWorkWaitHours: 24            # behind busy workers; work that no worker takes alerts after 15 minutes
  podMonitors:
    labels: {}                      # added to the PodMonitors that the operator creates for clusters
  # The URL of the runbook that alerts link to, such as your own copy. Empty: docs/on-call.md in the chart's source repository.
  runbookUrl: ""
  dashboard:
    enabled: false                  # a ConfigMap that Grafana's sidecar loads
    labels: {grafana_dashboard: "1"}  # the labels by which the sidecar finds it
    annotations: {}                 # grafana_folder: RingRift, for instance; README.md says what Grafana needs for it
