# shellcheck shell=bash
# The five pods of samples/demo.yaml on a Kubernetes of three nodes, for benches that source this after hack/lib.sh.

NAMESPACE=ringrift-system

demo_up() {                                                     # at stage 0, without soak; it ends with this script
  find_jdk
  "$ROOT/hack/build" >&2                                        # what is measured is what stands here
  "$ROOT/hack/images" >&2
  [ "$("$ROOT/hack/cluster" whose bench)" = kube ] || die "needs a cluster that e2e/kube makes, because it runs programs in its nodes: unset KUBECONFIG"
  trap '"$ROOT/hack/cluster" down bench >/dev/null' EXIT
  KUBECONFIG=$("$ROOT/hack/cluster" up bench 3 2>/dev/null)
  export KUBECONFIG
  "$ROOT/hack/cluster" load bench "$ROOT"/target/images/{agent,operator}.tar 2>/dev/null
  find_clients
  helm install ringrift "$ROOT/helm/ringrift" --namespace "$NAMESPACE" --create-namespace --set replicas=1 --wait --timeout 3m >/dev/null
  kubectl apply -f "$ROOT/samples/demo.yaml" >/dev/null
  kubectl patch rrc demo --type=merge -p '{"spec":{"rollout":{"soak":"0s","verify":"1s"}}}' >/dev/null
  kubectl wait --for=condition=Ready rrc/demo --timeout=180s >/dev/null
  conditions ", three nodes and five pods on one machine"
}

demo_stage() {                                                  # demo_stage STAGE: returns when the cluster runs it
  kubectl patch rrc demo --type=merge -p "{\"spec\":{\"stage\":$1}}" >/dev/null
  kubectl wait --for=jsonpath="{.status.stage}"="$1" rrc/demo --timeout=300s >/dev/null
}
