apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: app
  {{- with .Values.inject }}
  annotations: {ringrift.io/inject: {{ . }}}
  {{- end }}
spec:
  replicas: 3
  serviceName: app
  selector: {matchLabels: {app: app}}
  template:
    metadata: {labels: {app: app, release: {{ .Values.release }}}}
    spec:
      containers:
        - name: main
          image: {{ .Values.image }}
          command: [/bin/sh, -c, "trap 'exit 0' TERM; sleep 3600 & wait"]
          resources: {requests: {cpu: 10m}, limits: {cpu: 200m}}
