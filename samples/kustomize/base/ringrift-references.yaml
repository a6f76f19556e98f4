# Tells Kustomize where clusters and pools name other objects, so that it updates generated and prefixed names.
nameReference:
  - kind: ConfigMap
    fieldSpecs:
      - {group: ringrift.io, path: spec/template/spec/containers/env/valueFrom/configMapKeyRef/name}
      - {group: ringrift.io, path: spec/template/spec/containers/envFrom/configMapRef/name}
      - {group: ringrift.io, path: spec/template/spec/initContainers/env/valueFrom/configMapKeyRef/name}
      - {group: ringrift.io, path: spec/template/spec/initContainers/envFrom/configMapRef/name}
      - {group: ringrift.io, path: spec/template/spec/volumes/projected/sources/configMap/name}
      - {group: ringrift.io, path: spec/template/spec/volumes/configMap/name}
  - kind: Secret
    fieldSpecs:
      - {group: ringrift.io, path: spec/template/spec/containers/env/valueFrom/secretKeyRef/name}
      - {group: ringrift.io, path: spec/template/spec/containers/envFrom/secretRef/name}
      - {group: ringrift.io, path: spec/template/spec/initContainers/env/valueFrom/secretKeyRef/name}
      - {group: ringrift.io, path: spec/template/spec/initContainers/envFrom/secretRef/name}
      - {group: ringrift.io, path: spec/template/spec/volumes/projected/sources/secret/name}
      - {group: ringrift.io, path: spec/template/spec/volumes/secret/secretName}
      - {group: ringrift.io, path: spec/template/spec/imagePullSecrets/name}
  - kind: ServiceAccount
    fieldSpecs:
      - {group: ringrift.io, path: spec/template/spec/serviceAccountName}
  - kind: PersistentVolumeClaim
    fieldSpecs:
      - {group: ringrift.io, path: spec/template/spec/volumes/persistentVolumeClaim/claimName}
      - {group: ringrift.io, path: spec/backup/claimName}
  - kind: StatefulSet
    fieldSpecs:
      - {group: ringrift.io, path: spec/workloadRef/name}
  - kind: RingRiftCluster
    fieldSpecs:
      - {group: ringrift.io, path: spec/cluster}
      - {kind: StatefulSet, path: metadata/annotations/ringrift.io\/inject}
