# A web server as a Deployment, as a RingRiftCluster, or as both while it is moved.
{{- define "pods" }}
  replicas: 6
  template:
    metadata:
      labels: {app: web, version: {{ .Values.version }} }
    spec:
      # A roll that waits for a pod on a dead node would outlast the test.
      terminationGracePeriodSeconds: 3600
      # Each node gets one voter. Otherwise the operator may be moving a voter when the node of another dies.
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          nodeTaintsPolicy: Honor
          labelSelector:
            matchExpressions:
              - {key: statefulset.kubernetes.io/pod-name, operator: In, values: [web-ring-0, web-ring-1, web-ring-2]}
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchExpressions:
              - {key: statefulset.kubernetes.io/pod-name, operator: In, values: [web-ring-3, web-ring-4, web-ring-5]}
      containers:
        - name: app
          image: {{ .Values.image }}
          command: [sh, -c, "trap 'exit 0' TERM; echo ok >/dev/shm/index.html; httpd -f -p 8080 -h /dev/shm & wait"]
          resources: {requests: {cpu: 50m}}
          readinessProbe:
            httpGet: {path: /index.html, port: 8080}
            periodSeconds: 2
            timeoutSeconds: 5
          lifecycle:
            preStop:
              exec: {command: [sleep, "5"]}
{{- end }}
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 8080}]
{{- if .Values.budget }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: web}
spec:
  minAvailable: 4
  selector:
    matchLabels: {app: web}
{{- end }}
{{- if .Values.deployment }}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector:
    matchLabels: {app: web}
  {{- template "pods" . }}
{{- end }}
{{- if .Values.cluster }}
---
apiVersion: ringrift.io/v1alpha1
kind: RingRiftCluster
metadata: {name: web-ring}
spec:
  stage: {{ .Values.stage }}
  disruptionBudget: {{ .Values.operatorsBudget }}
  rollout: {soak: 0s, verify: 1s, steps: [100%]}
  updateStrategy: {maxUnavailable: 25%, minReadySeconds: 2}
  {{- template "pods" . }}
{{- end }}
