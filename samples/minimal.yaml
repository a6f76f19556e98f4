# The least that makes a cluster: three pods that hold the agent alone, at stage 0.
apiVersion: ringrift.io/v1alpha1
kind: RingRiftCluster
metadata:
  name: minimal
spec:
  stage: 0
