# Mounts the claim of spec.backup.claimName, so that you can list and fetch its backups. It ends after an hour.
apiVersion: v1
kind: Pod
metadata:
  name: backup-reader
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  # The user of the backup Jobs. On OpenShift, remove the two ids.
  securityContext:
    runAsUser: 10001
    runAsGroup: 10001
    runAsNonRoot: true
    seccompProfile: {type: RuntimeDefault}
  containers:
    - name: reader
      image: docker.io/library/busybox:1.37
      command: [sleep, "3600"]
      resources:
        requests: {cpu: 10m, memory: 16Mi}
        limits: {memory: 64Mi}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: {drop: [ALL]}
      volumeMounts:
        - {name: backups, mountPath: /backups, readOnly: true}
  volumes:
    - name: backups
      persistentVolumeClaim: {claimName: demo-backups}
