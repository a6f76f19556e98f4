resources:
  - ../base
images:
  - {name: registry.example.com/shop, newTag: "1.1"}
# In a custom resource, a strategic merge patch would replace the whole list of containers.
patches:
  - target: {kind: RingRiftCluster, name: shop-ring}
    patch: |
      - op: add
        path: /spec/template/spec/containers/0/args
        value: [--verbose]
