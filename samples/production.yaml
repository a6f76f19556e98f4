# What one would run for years: durable Raft logs, five voters that survive the loss of two, spread over zones, resources
# from measurements of one's own. A new cluster starts at its stage; `rollout` applies when the stage is raised later.
apiVersion: ringrift.io/v1alpha1
kind: RingRiftCluster
metadata:
  name: production
spec:
  stage: 4
  replicas: 9
  updateStrategy:
    maxUnavailable: 25%  # once the first new pod has stayed ready; voters still go one by one
  agent:
    resources:
      requests:
        cpu: 100m
        memory: 144Mi
      # Memory is bounded, CPU is not: an agent that is throttled accuses others falsely.
      limits:
        memory: 256Mi
  consensus:
    voters: 5
  storage:
    size: 4Gi
  template:
    metadata:
      labels:
        app.kubernetes.io/name: worker
    spec:
      containers:
        - name: worker
          image: busybox:1.36
          command: ["sh", "-c", "trap 'exit 0' TERM; while true; do sleep 3600 & wait $!; done"]
          resources:
            requests:
              cpu: 250m
              memory: 256Mi
            limits:
              memory: 256Mi
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000  # leave it out on OpenShift, which assigns one
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
            seccompProfile:
              type: RuntimeDefault
  rollout:
    soak: 24h
    verify: 2m
    steps: ["1", "25%", "100%"]
    progressDeadline: 15m
