# For a namespace that denies egress by default: lets the members, pool pods and backup Jobs of the cluster `demo`
# reach DNS and the agents. Do not apply it elsewhere, because it would deny all their other egress.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: demo-members-egress}
spec:
  podSelector: {matchLabels: {ringrift.io/cluster: demo}}
  policyTypes: [Egress]
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 53}]
    - to:
        - podSelector: {matchLabels: {ringrift.io/cluster: demo}}
        - podSelector: {matchLabels: {ringrift.io/pool-of: demo}}
      ports: [{port: 8770}, {port: 4321}, {port: 7947, protocol: UDP}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: demo-pools-egress}
spec:
  podSelector: {matchLabels: {ringrift.io/pool-of: demo}}
  policyTypes: [Egress]
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 53}]
    - to:
        - podSelector: {matchLabels: {ringrift.io/cluster: demo}}
        - podSelector: {matchLabels: {ringrift.io/pool-of: demo}}
      ports: [{port: 8770}, {port: 4321}, {port: 7947, protocol: UDP}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: demo-backups-egress}
spec:
  podSelector: {matchLabels: {ringrift.io/backups-of: demo}}
  policyTypes: [Egress]
  egress:
    - ports: [{port: 53, protocol: UDP}, {port: 53}]
    - to:
        - podSelector: {matchLabels: {ringrift.io/cluster: demo}}
      ports: [{port: 8770}]
