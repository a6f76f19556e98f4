# shellcheck shell=bash
# Enforces NetworkPolicies with kind's engine, in clusters that ask for it. Sourced by ../kube.

POLICY_ENGINE=$HOME_DIR/policies
POLICY_QUEUE=101

# These are the kubectl plugin's flags, so that both share Go's compiled packages.
policies() {
  find_go
  [ -x "$POLICY_ENGINE" ] || say "building the engine for NetworkPolicies: about 3 minutes on two cores, once"
  CGO_ENABLED=0 go -C "$HERE/../policies" build -mod=readonly -trimpath -buildvcs=false '-ldflags=-s -w' -o "$POLICY_ENGINE" .
}

# The engine's own rules need nft's queue, which some kernels lack. If the engine dies, this rule drops all new connections.
policies_up() {                                                 # policies_up N
  local family iptables rule=(FORWARD -t mangle -m conntrack --ctstate NEW -j NFQUEUE --queue-num "$POLICY_QUEUE")
  [ -f "$DIR/policies" ] || return 0
  service "$1" policies "$POLICY_ENGINE" -kubeconfig "$DIR/admin.conf" -node "$(node_name "$1")" -queue "$POLICY_QUEUE"
  for family in $FAMILIES; do
    iptables=(ip netns exec "$NAME-$1" "ip${family#4}tables")
    "${iptables[@]}" -C "${rule[@]}" 2>/dev/null || "${iptables[@]}" -A "${rule[@]}"
  done
  until_true "policy engine on node $1" ip netns exec "$NAME-$1" grep -q "^ *$POLICY_QUEUE " /proc/net/netfilter/nfnetlink_queue
}
