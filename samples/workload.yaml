# A workload with the agent beside it. The template is that of a StatefulSet; the agent comes as a native sidecar that
# starts before the workload and ends after it. The workload finds it under $RINGRIFT_URL.
apiVersion: ringrift.io/v1alpha1
kind: RingRiftCluster
metadata:
  name: trainer
spec:
  stage: 0
  replicas: 3
  template:
    metadata:
      labels:
        app.kubernetes.io/name: trainer
    spec:
      terminationGracePeriodSeconds: 30
      containers:
        - name: trainer
          image: busybox:1.36
          # Prints who leads, every ten seconds. A real workload asks before it hands out work, and sends the epoch along.
          command:
            - sh
            - -c
            - |
              trap 'exit 0' TERM
              while true; do
                wget -q -O - "$RINGRIFT_URL/leader"; echo
                sleep 10 & wait $!
              done
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
            limits:
              memory: 32Mi
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000  # leave it out on OpenShift, which assigns one
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
            seccompProfile:
              type: RuntimeDefault
