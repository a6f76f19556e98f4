apiVersion: apps/v1
kind: Deployment
metadata:
  {{- /* Without the operator, no cluster would stop for the night or start again. */}}
  {{- $defaults := dict "annotations" (dict "downscaler/exclude" "true") }}
  {{- include "ringrift.metadata" (dict "root" . "name" (include "ringrift.fullname" .) "defaults" $defaults) | nindent 2 }}
  namespace: {{ .Release.Namespace }}
spec:
  replicas: {{ .Values.replicas }}
  revisionHistoryLimit: 3
  # The next operator stands ready before the last one gives up the lease.
  strategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 0
      maxSurge: 1
  selector:
    matchLabels:
      {{- include "ringrift.selectorLabels" . | nindent 6 }}
  template:
    metadata:
      {{- include "ringrift.checkLabels" (list . "podLabels" (include "ringrift.selectorLabels" . | fromYaml | keys)) }}
      {{- $noTracer := include "ringrift.noTracer" . | fromYaml }}
      labels:
        {{- include "ringrift.joined" (list $noTracer.labels (include "ringrift.labels" . | fromYaml) .Values.podLabels (include "ringrift.selectorLabels" . | fromYaml)) | nindent 8 }}
      annotations:
        {{- /* A mesh's proxy would speak its own TLS to the agents' port, where no proxy answers. */}}
        {{- $mesh := dict "traffic.sidecar.istio.io/excludeOutboundPorts" "8770" "config.linkerd.io/skip-outbound-ports" "8770" }}
        {{- /* Helm prints no notes if --wait fails, and kubectl describe shows this beside ErrImageNeverPull. */}}
        {{- $advice := ternary (dict "ringrift.io/image" (include "ringrift.registryAdvice" .)) (dict) (eq (include "ringrift.unpublished" .Values.image) "true") }}
        {{- include "ringrift.joined" (list $advice (dict "kubectl.kubernetes.io/default-container" "operator" "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes" "tmp") $mesh $noTracer.annotations .Values.annotations .Values.podAnnotations) | nindent 8 }}
    spec:
      serviceAccountName: {{ include "ringrift.serviceAccountName" . }}
      automountServiceAccountToken: true
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        {{- include "ringrift.podSecurityContext" . | nindent 8 }}
      # One that is evicted works on until the next one is ready.
      terminationGracePeriodSeconds: 60
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      containers:
        - name: operator
          image: {{ include "ringrift.image" (list . .Values.image) }}
          imagePullPolicy: {{ include "ringrift.pullPolicy" . }}
          securityContext:
            {{- include "ringrift.containerSecurityContext" . | nindent 12 }}
          env:
            {{- include "ringrift.env" . | nindent 12 }}
          ports:
            - name: http
              containerPort: 8080
          startupProbe:
            httpGet:
              path: /q/health/started
              port: http
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 300
          livenessProbe:
            httpGet:
              path: /q/health/live
              port: http
            # Starved of CPU it is slow, and to start anew would cost more than all it does.
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 18
          readinessProbe:
            httpGet:
              path: /q/health/ready
              port: http
            periodSeconds: 5
            timeoutSeconds: 3
          resources:
            {{- include "ringrift.resources" . | nindent 12 }}
          volumeMounts:
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: tmp
          emptyDir:
            sizeLimit: 64Mi
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      # Kubernetes would leave it on a dead node for five minutes, while no leader's Service follows its leader.
      # Of the tolerations that match a taint the first counts, so the user's win.
      tolerations:
        {{- with .Values.tolerations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- range list "unreachable" "not-ready" }}
        - key: node.kubernetes.io/{{ . }}
          operator: Exists
          effect: NoExecute
          tolerationSeconds: 10
        {{- end }}
      {{- with .Values.affinity }}
      affinity:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with include "ringrift.spreading" . | fromYamlArray }}
      topologySpreadConstraints:
        {{- toYaml . | nindent 8 }}
      {{- end }}
