# The same web server as a Deployment with its defaults, or as a RingRiftCluster if a stage is set.
{{- $ring := hasKey .Values "stage" }}
apiVersion: v1
kind: Service
metadata: {name: {{ .Release.Name }} }
spec:
  selector: {app: {{ .Release.Name }} }
  ports: [{port: 8080}]
---
{{- if $ring }}
apiVersion: ringrift.io/v1alpha1
kind: RingRiftCluster
metadata: {name: {{ .Release.Name }}-ring}
spec:
  stage: {{ .Values.stage }}
  ephemeralState: true
  rollout: {soak: {{ .Values.soak }}, verify: 1s, steps: [100%]}
  updateStrategy: {maxUnavailable: 25%}
{{- else }}
apiVersion: apps/v1
kind: Deployment
metadata: {name: {{ .Release.Name }} }
spec:
  selector:
    matchLabels: {app: {{ .Release.Name }} }
{{- end }}
  replicas: {{ .Values.replicas }}
  template:
    metadata:
      labels: {app: {{ .Release.Name }}, version: {{ .Values.version }} }
    spec:
      containers:
        - name: app
          image: {{ .Values.image }}
          ports: [{containerPort: 8080}]
          # Without a request, a saturated node gives this container 2 % of its pod's CPU time, and the agent the rest.
          resources: {requests: {cpu: 100m}}
          readinessProbe:
            httpGet: {path: /, port: 8080}
            periodSeconds: 2
            timeoutSeconds: 5
          lifecycle:
            preStop:
              exec: {command: [python, -S, -c, "import time; time.sleep(3)"]}
          command:
            - python
            - -c
            - |
              import http.server, signal, socket, sys, threading, time

              class Handler(http.server.BaseHTTPRequestHandler):
                  expired = False

                  def do_GET(self) -> None:
                      self.send_response_only(503 if Handler.expired else 200)
                      self.end_headers()
                      Handler.expired |= self.path == "/expire"

              time.sleep(10)
              server = http.server.ThreadingHTTPServer(("", 8080), Handler)
              threading.Thread(target=server.serve_forever, daemon=True).start()
              {{- if $ring }}
              import ringrift

              def start(cluster: ringrift.Client) -> None:
                  with socket.create_connection(("caller", 8080)) as caller:
                      caller.sendall(socket.gethostname().encode())
                  while True:
                      cluster.sleep(10)

              ringrift.Client().lead(start)
              {{- else }}
              signal.signal(signal.SIGTERM, lambda *_: sys.exit())
              signal.pause()
              {{- end }}
