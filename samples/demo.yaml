# Five members at stage 0: HTTP polling and a Bully election. `make demo` applies this one. Then raise the stage:
#   kubectl patch rrc demo --type=merge -p '{"spec":{"stage":1}}'
apiVersion: ringrift.io/v1alpha1
kind: RingRiftCluster
metadata:
  name: demo
spec:
  stage: 0
  replicas: 5
  agent:
    # Small, so that five of them and Kubernetes fit on a laptop.
    resources:
      requests:
        cpu: 100m
        memory: 64Mi
      limits:
        memory: 256Mi
  membership:
    # A dead member is noticed after 15 seconds instead of 75: nobody waits longer in a demo. Leave it out elsewhere.
    http:
      pollInterval: 3s
      suspectAfter: 9s
      failedAfter: 15s
  rollout:
    # No waiting for 24 healthy hours before the next stage: one wants to see it happen. Leave it out elsewhere.
    soak: 0s
