"""Reaches a cluster by `kube://NAMESPACE/NAME`. It runs kubectl, so every way to log in to Kubernetes works."""
