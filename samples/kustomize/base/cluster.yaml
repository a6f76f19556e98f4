apiVersion: ringrift.io/v1alpha1
kind: RingRiftCluster
metadata:
  name: shop-ring  # the operator creates a Service and Secrets with this name, so leave "shop" to the application
spec:
  stage: 0
  replicas: 3
  template:
    spec:
      containers:
        - name: app
          image: registry.example.com/shop:1.0  # yours
          envFrom:
            - configMapRef: {name: settings}
