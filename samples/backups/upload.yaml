# Copies the backups of spec.backup.claimName to an S3 bucket. Set the claim and the bucket, and create the Secret:
#   kubectl create secret generic backup-store --from-literal=RCLONE_CONFIG_STORE_TYPE=s3 \
#     --from-literal=RCLONE_CONFIG_STORE_PROVIDER=Other --from-literal=RCLONE_CONFIG_STORE_ENDPOINT=https://s3.example.com \
#     --from-literal=RCLONE_CONFIG_STORE_ACCESS_KEY_ID=... --from-literal=RCLONE_CONFIG_STORE_SECRET_ACCESS_KEY=...
# It never deletes, so an empty claim cannot empty the bucket. Expire old objects with the bucket's lifecycle rule.
apiVersion: batch/v1
kind: CronJob
metadata:
  name: backup-upload
spec:
  schedule: "15 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      activeDeadlineSeconds: 1800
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
              args: [copy, /backups, "store:my-backups/ringrift", "--include=*.gz", --config=/dev/null]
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
                - {name: backups, mountPath: /backups, readOnly: true}
          volumes:
            - name: backups
              persistentVolumeClaim: {claimName: demo-backups}
