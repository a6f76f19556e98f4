# An unmodified server as active and standby. It runs in every pod, and the Service web sends traffic only to the leader.
# If the leader's server is not ready for 10 s, leadership moves to a pod whose server is.
apiVersion: ringrift.io/v1alpha1
kind: RingRiftCluster
metadata:
  name: web-ring
spec:
  stage: 4  # any stage works; stage 4 replaces a lost node's leader soonest
  replicas: 3
  consensus:
    leaderNeeds: ReadyWorkload
    profile: patient  # a pause or network outage of 1 s does not change the leader
  template:
    spec:
      terminationGracePeriodSeconds: 5  # httpd ignores SIGTERM
      containers:
        - name: server
          image: busybox:1.36
          command: [httpd, -f, -p, "8080", -h, /etc]  # GET /hostname names the pod that answers
          ports:
            - name: web
              containerPort: 8080
          readinessProbe:
            httpGet: {path: /hostname, port: web}
            periodSeconds: 2
          resources:
            requests:
              cpu: 10m
              memory: 16Mi
            limits:
              memory: 32Mi
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000  # leave it out on OpenShift, which assigns one
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
            seccompProfile:
              type: RuntimeDefault
---
apiVersion: v1
kind: Service
metadata:
  name: web
spec:
  # The label routes, and does not fence: two pods have it for a moment, and open connections stay with the old leader.
  selector:
    ringrift.io/cluster: web-ring
    ringrift.io/role: leader
  ports:
    - name: web
      port: 80
      targetPort: web
