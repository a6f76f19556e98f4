apiVersion: ringrift.io/v1alpha1
kind: RingRiftCluster
metadata:
  name: shop
spec:
  stage: 0
  replicas: 3
  security:
    protectReads: true
  template:
    spec:
      containers:
        - name: app
          image: registry.example.com/shop:1.0  # yours
          envFrom:
            - configMapRef: {name: settings}
