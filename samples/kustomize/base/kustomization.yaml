# A cluster whose pods read a generated ConfigMap. See docs/operate/deployment-tools.md.
resources:
  - cluster.yaml
configurations:
  - ringrift-references.yaml
configMapGenerator:
  - name: settings
    literals: [GREETING=hello]
