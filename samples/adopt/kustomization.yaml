# A service with its own peer list and election. docs/start/adopt.md moves it to RingRift and back.
resources:
  - scheduler.yaml
configMapGenerator:
  - name: scheduler
    files: [scheduler.py]
