---
apiVersion: "v1"
kind: "Secret"
metadata:
  labels:
    app.kubernetes.io/instance: "demo"
    app.kubernetes.io/managed-by: "ringrift-operator"
    app.kubernetes.io/name: "ringrift"
    app.kubernetes.io/part-of: "ringrift"
    ringrift.io/cluster: "demo"
  name: "demo-credential"
  namespace: "games"
  ownerReferences:
  - apiVersion: "ringrift.io/v1alpha1"
    kind: "RingRiftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "demo"
    uid: "5f5d6e3a-0000-4000-8000-000000000001"
data:
  token: "MDEyMzQ1Njc4OWFiY2RlZg=="
type: "Opaque"
---
apiVersion: "v1"
kind: "Secret"
metadata:
  labels:
    app.kubernetes.io/instance: "demo"
    app.kubernetes.io/managed-by: "ringrift-operator"
    app.kubernetes.io/name: "ringrift"
    app.kubernetes.io/part-of: "ringrift"
    ringrift.io/cluster: "demo"
  name: "demo-token-ring"
  namespace: "games"
  ownerReferences:
  - apiVersion: "ringrift.io/v1alpha1"
    kind: "RingRiftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "demo"
    uid: "5f5d6e3a-0000-4000-8000-000000000001"
data:
  ring: "cmV2aXNpb24gMQowMTIzNDU2Nzg5YWJjZGVmCg=="
  token: "MDEyMzQ1Njc4OWFiY2RlZg=="
type: "Opaque"
---
apiVersion: "v1"
kind: "Secret"
metadata:
  annotations:
    ringrift.io/gossip-since: "1970-01-01T00:00:00Z"
    ringrift.io/gossip-step: "REST"
  labels:
    app.kubernetes.io/instance: "demo"
    app.kubernetes.io/managed-by: "ringrift-operator"
    app.kubernetes.io/name: "ringrift"
    app.kubernetes.io/part-of: "ringrift"
    ringrift.io/cluster: "demo"
  name: "demo-gossip"
  namespace: "games"
  ownerReferences:
  - apiVersion: "ringrift.io/v1alpha1"
    kind: "RingRiftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "demo"
    uid: "5f5d6e3a-0000-4000-8000-000000000001"
data:
  keys: "YSBnb3NzaXAga2V5Cg=="
type: "Opaque"
---
apiVersion: "v1"
kind: "Secret"
metadata:
  labels:
    app.kubernetes.io/instance: "demo"
    app.kubernetes.io/managed-by: "ringrift-operator"
    app.kubernetes.io/name: "ringrift"
    app.kubernetes.io/part-of: "ringrift"
    ringrift.io/cluster: "demo"
  name: "demo-ca"
  namespace: "games"
  ownerReferences:
  - apiVersion: "ringrift.io/v1alpha1"
    kind: "RingRiftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "demo"
    uid: "5f5d6e3a-0000-4000-8000-000000000001"
data:
  ca.crt: "YSBjZXJ0aWZpY2F0ZQ=="
  ca.key: "YSBrZXk="
type: "Opaque"
---
apiVersion: "v1"
kind: "Secret"
metadata:
  labels:
    app.kubernetes.io/instance: "demo"
    app.kubernetes.io/managed-by: "ringrift-operator"
    app.kubernetes.io/name: "ringrift"
    app.kubernetes.io/part-of: "ringrift"
    ringrift.io/cluster: "demo"
  name: "demo-tls"
  namespace: "games"
  ownerReferences:
  - apiVersion: "ringrift.io/v1alpha1"
    kind: "RingRiftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "demo"
    uid: "5f5d6e3a-0000-4000-8000-000000000001"
data:
  ca.crt: "YW4gYXV0aG9yaXR5"
  tls.crt: "YSBjZXJ0aWZpY2F0ZQ=="
  tls.key: "YSBrZXk="
type: "kubernetes.io/tls"
---
apiVersion: "v1"
kind: "ConfigMap"
metadata:
  labels:
    app.kubernetes.io/instance: "demo"
    app.kubernetes.io/managed-by: "ringrift-operator"
    app.kubernetes.io/name: "ringrift"
    app.kubernetes.io/part-of: "ringrift"
    ringrift.io/cluster: "demo"
  name: "demo-runtime"
  namespace: "games"
  ownerReferences:
  - apiVersion: "ringrift.io/v1alpha1"
    kind: "RingRiftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "demo"
    uid: "5f5d6e3a-0000-4000-8000-000000000001"
data:
  RAFT_VOTERS: "demo-0,demo-1,demo-2"
  RINGRIFT_CONFIG_GENERATION: "1"
  RINGRIFT_CONSENSUS_MODE: "bully"
  RINGRIFT_HTTP_FAILED_AFTER: "15s"
  RINGRIFT_HTTP_POLL_INTERVAL: "3s"
  RINGRIFT_HTTP_SUSPECT_AFTER: "9s"
  RINGRIFT_LOG_LEVEL: "INFO"
  RINGRIFT_MEMBERSHIP_MODE: "http"
  RINGRIFT_PEERS: "demo-0=demo-0.demo-peers.games.svc,demo-1=demo-1.demo-peers.games.svc,demo-2=demo-2.demo-peers.games.svc,demo-3=demo-3.demo-peers.games.svc,demo-4=demo-4.demo-peers.games.svc"
  RINGRIFT_PROTECT_READS: "true"
  RINGRIFT_RAFT_ENABLED: "false"
  RINGRIFT_RAFT_PROFILE: "default"
  RINGRIFT_RAFT_RECOVERY_GENERATION: "0"
  RINGRIFT_STATE_STORAGE: "refused"
  RINGRIFT_SWIM_ENABLED: "false"
  RINGRIFT_SWIM_PROFILE: "default"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/instance: "demo"
    app.kubernetes.io/managed-by: "ringrift-operator"
    app.kubernetes.io/name: "ringrift"
    app.kubernetes.io/part-of: "ringrift"
    ringrift.io/cluster: "demo"
  name: "demo-peers"
  namespace: "games"
  ownerReferences:
  - apiVersion: "ringrift.io/v1alpha1"
    kind: "RingRiftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "demo"
    uid: "5f5d6e3a-0000-4000-8000-000000000001"
spec:
  clusterIP: "None"
  ports:
  - appProtocol: "https"
    name: "http"
    port: 8770
    protocol: "TCP"
    targetPort: 8770
  - name: "swim"
    port: 7947
    protocol: "UDP"
    targetPort: 7947
  - name: "raft"
    port: 4321
    protocol: "TCP"
    targetPort: 4321
  publishNotReadyAddresses: true
  selector:
    ringrift.io/cluster: "demo"
  type: "ClusterIP"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/instance: "demo"
    app.kubernetes.io/managed-by: "ringrift-operator"
    app.kubernetes.io/name: "ringrift"
    app.kubernetes.io/part-of: "ringrift"
    ringrift.io/cluster: "demo"
  name: "demo"
  namespace: "games"
  ownerReferences:
  - apiVersion: "ringrift.io/v1alpha1"
    kind: "RingRiftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "demo"
    uid: "5f5d6e3a-0000-4000-8000-000000000001"
spec:
  ports:
  - appProtocol: "https"
    name: "http"
    port: 8770
    protocol: "TCP"
    targetPort: 8770
  selector:
    ringrift.io/cluster: "demo"
  type: "ClusterIP"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app.kubernetes.io/instance: "demo"
    app.kubernetes.io/managed-by: "ringrift-operator"
    app.kubernetes.io/name: "ringrift"
    app.kubernetes.io/part-of: "ringrift"
    ringrift.io/cluster: "demo"
  name: "demo-leader"
  namespace: "games"
  ownerReferences:
  - apiVersion: "ringrift.io/v1alpha1"
    kind: "RingRiftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "demo"
    uid: "5f5d6e3a-0000-4000-8000-000000000001"
spec:
  ports:
  - appProtocol: "https"
    name: "http"
    port: 8770
    protocol: "TCP"
    targetPort: 8770
  publishNotReadyAddresses: true
  selector:
    ringrift.io/cluster: "demo"
    ringrift.io/role: "leader"
  type: "ClusterIP"
---
apiVersion: "policy/v1"
kind: "PodDisruptionBudget"
metadata:
  labels:
    app.kubernetes.io/instance: "demo"
    app.kubernetes.io/managed-by: "ringrift-operator"
    app.kubernetes.io/name: "ringrift"
    app.kubernetes.io/part-of: "ringrift"
    ringrift.io/cluster: "demo"
  name: "demo"
  namespace: "games"
  ownerReferences:
  - apiVersion: "ringrift.io/v1alpha1"
    kind: "RingRiftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "demo"
    uid: "5f5d6e3a-0000-4000-8000-000000000001"
spec:
  minAvailable: 3
  selector:
    matchLabels:
      ringrift.io/cluster: "demo"
  unhealthyPodEvictionPolicy: "AlwaysAllow"
---
apiVersion: "apps/v1"
kind: "StatefulSet"
metadata:
  annotations:
    downscaler/exclude: "true"
    ringrift.io/inherited-additions: "none"
  labels:
    app.kubernetes.io/instance: "demo"
    app.kubernetes.io/managed-by: "ringrift-operator"
    app.kubernetes.io/name: "ringrift"
    app.kubernetes.io/part-of: "ringrift"
    ringrift.io/cluster: "demo"
  name: "demo"
  namespace: "games"
  ownerReferences:
  - apiVersion: "ringrift.io/v1alpha1"
    kind: "RingRiftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "demo"
    uid: "5f5d6e3a-0000-4000-8000-000000000001"
spec:
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: "Retain"
    whenScaled: "Retain"
  podManagementPolicy: "Parallel"
  replicas: 5
  selector:
    matchLabels:
      ringrift.io/cluster: "demo"
  serviceName: "demo-peers"
  template:
    metadata:
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes: "ringrift-data,ringrift-tmp,ringrift-no-token"
        config.linkerd.io/skip-inbound-ports: "8770,4321"
        config.linkerd.io/skip-outbound-ports: "8770,4321"
        instrumentation.opentelemetry.io/inject-java: "false"
        ringrift.io/template: "227ebda49a891f94"
        traffic.sidecar.istio.io/excludeInboundPorts: "8770,4321"
        traffic.sidecar.istio.io/excludeOutboundPorts: "8770,4321"
      labels:
        admission.datadoghq.com/enabled: "false"
        app.kubernetes.io/instance: "demo"
        app.kubernetes.io/managed-by: "ringrift-operator"
        app.kubernetes.io/name: "ringrift"
        app.kubernetes.io/part-of: "ringrift"
        ringrift.io/cluster: "demo"
    spec:
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  ringrift.io/cluster: "demo"
                  ringrift.io/voter: "true"
              topologyKey: "kubernetes.io/hostname"
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  ringrift.io/cluster: "demo"
                  ringrift.io/voter: "true"
              topologyKey: "topology.kubernetes.io/zone"
            weight: 100
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  ringrift.io/cluster: "demo"
              topologyKey: "kubernetes.io/hostname"
            weight: 40
          - podAffinityTerm:
              labelSelector:
                matchLabels:
                  ringrift.io/cluster: "demo"
              topologyKey: "topology.kubernetes.io/zone"
            weight: 40
      automountServiceAccountToken: false
      containers:
      - env:
        - name: "RINGRIFT_NODE_ID"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "metadata.name"
        - name: "RINGRIFT_ADVERTISE_HOST"
          valueFrom:
            fieldRef:
              apiVersion: "v1"
              fieldPath: "status.podIP"
        - name: "RINGRIFT_CLUSTER_NAME"
          value: "games/demo"
        - name: "RINGRIFT_P2P_PORT"
          value: "8770"
        - name: "RINGRIFT_SWIM_PORT"
          value: "7947"
        - name: "RINGRIFT_RAFT_PORT"
          value: "4321"
        - name: "RINGRIFT_DATA_DIR"
          value: "/var/lib/ringrift"
        - name: "RINGRIFT_CONFIG_DIR"
          value: "/etc/ringrift/config"
        - name: "RINGRIFT_CLUSTER_AUTH_TOKEN_FILE"
          value: "/etc/ringrift/credential/token"
        - name: "RINGRIFT_TOKEN_RING_FILE"
          value: "/etc/ringrift/token-ring/ring"
        - name: "RINGRIFT_GOSSIP_KEYS_FILE"
          value: "/etc/ringrift/gossip/keys"
        - name: "RINGRIFT_TLS_DIR"
          value: "/etc/ringrift/tls"
        image: "ringrift/agent:0.1.0"
        imagePullPolicy: "Never"
        livenessProbe:
          failureThreshold: 15
          httpGet:
            path: "/health/live"
            port: "ringrift-http"
            scheme: "HTTPS"
          periodSeconds: 10
          successThreshold: 1
          timeoutSeconds: 20
        name: "ringrift-agent"
        ports:
        - containerPort: 8770
          name: "ringrift-http"
          protocol: "TCP"
        - containerPort: 7947
          name: "ringrift-swim"
          protocol: "UDP"
        - containerPort: 4321
          name: "ringrift-raft"
          protocol: "TCP"
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: "/health/ready"
            port: "ringrift-http"
            scheme: "HTTPS"
          periodSeconds: 5
          successThreshold: 1
          timeoutSeconds: 5
        resources:
          limits:
            memory: "256Mi"
          requests:
            cpu: "100m"
            memory: "64Mi"
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - "ALL"
          readOnlyRootFilesystem: true
          runAsGroup: 10001
          runAsNonRoot: true
          runAsUser: 10001
          seccompProfile:
            type: "RuntimeDefault"
        startupProbe:
          failureThreshold: 600
          httpGet:
            path: "/health/startup"
            port: "ringrift-http"
            scheme: "HTTPS"
          periodSeconds: 1
          successThreshold: 1
          timeoutSeconds: 20
        volumeMounts:
        - mountPath: "/etc/ringrift/config"
          name: "ringrift-config"
          readOnly: true
        - mountPath: "/etc/ringrift/credential"
          name: "ringrift-credential"
          readOnly: true
        - mountPath: "/etc/ringrift/token-ring"
          name: "ringrift-token-ring"
          readOnly: true
        - mountPath: "/etc/ringrift/gossip"
          name: "ringrift-gossip"
          readOnly: true
        - mountPath: "/etc/ringrift/tls"
          name: "ringrift-tls"
          readOnly: true
        - mountPath: "/var/lib/ringrift"
          name: "ringrift-data"
        - mountPath: "/tmp"
          name: "ringrift-tmp"
        - mountPath: "/var/run/secrets/kubernetes.io/serviceaccount"
          name: "ringrift-no-token"
          readOnly: true
      enableServiceLinks: false
      terminationGracePeriodSeconds: 30
      volumes:
      - configMap:
          defaultMode: 292
          name: "demo-runtime"
        name: "ringrift-config"
      - name: "ringrift-credential"
        secret:
          defaultMode: 292
          secretName: "demo-credential"
      - name: "ringrift-token-ring"
        secret:
          defaultMode: 292
          secretName: "demo-token-ring"
      - name: "ringrift-gossip"
        secret:
          defaultMode: 292
          secretName: "demo-gossip"
      - name: "ringrift-tls"
        secret:
          defaultMode: 292
          secretName: "demo-tls"
      - emptyDir: {}
        name: "ringrift-data"
      - emptyDir: {}
        name: "ringrift-tmp"
      - emptyDir: {}
        name: "ringrift-no-token"
  updateStrategy:
    type: "OnDelete"
---
apiVersion: "monitoring.coreos.com/v1"
kind: "PodMonitor"
metadata:
  labels:
    app.kubernetes.io/instance: "demo"
    app.kubernetes.io/managed-by: "ringrift-operator"
    app.kubernetes.io/name: "ringrift"
    app.kubernetes.io/part-of: "ringrift"
    ringrift.io/cluster: "demo"
  name: "demo"
  namespace: "games"
  ownerReferences:
  - apiVersion: "ringrift.io/v1alpha1"
    kind: "RingRiftCluster"
    blockOwnerDeletion: true
    controller: true
    name: "demo"
    uid: "5f5d6e3a-0000-4000-8000-000000000001"
spec:
  podMetricsEndpoints:
  - port: "ringrift-http"
    path: "/metrics"
    scheme: "https"
    tlsConfig:
      serverName: "demo.games.svc"
      ca:
        secret:
          key: "ca.crt"
          name: "demo-tls"
  selector:
    matchLabels:
      ringrift.io/cluster: "demo"
