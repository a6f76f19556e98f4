# Fills a new claim from the bucket of upload.yaml. Let it finish before you create the RingRiftCluster:
# with `restore: IfEmpty`, a cluster that finds an empty claim starts empty.
# It fetches all that the bucket holds, which can be more than `keep` backups. If the claim is too small, add --max-age=7d.
# It fails with status 9 if it finds nothing new: the bucket's path is wrong, or the claim has everything already.
apiVersion: batch/v1
kind: Job
metadata:
  name: backup-download
spec:
  template:
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      # The user of the backup Jobs. On OpenShift, remove the three ids.
      securityContext:
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: rclone
          image: docker.io/rclone/rclone:1.73.3
          args: [copy, "store:my-backups/ringrift", /backups, --error-on-no-transfer, --config=/dev/null]
          envFrom:
            - secretRef: {name: backup-store}
          resources:
            requests: {cpu: 50m, memory: 64Mi}
            limits: {memory: 256Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: backups, mountPath: /backups}
      volumes:
        - name: backups
          persistentVolumeClaim: {claimName: demo-backups}
