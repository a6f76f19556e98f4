# shellcheck shell=bash
# Connects pods to this machine, and disconnects those of a crashed node. Sourced by ../kube.

# The machine joins the nodes' network as number 0. The kernel removes the link and its routes with the cluster's namespace.
route() {
  existing "$@"
  local link=kube-$NAME family i
  ip -n "$SW" link del p0 2>/dev/null || true
  ip link add "$link" up type veth peer name p0 netns "$SW"
  ip -n "$SW" link set p0 master br0 up
  for family in $FAMILIES; do
    # shellcheck disable=SC2086
    ip addr add "$(node_ip "$family" 0)" dev "$link" ${NO_DAD[$family]}
    for i in $(seq "$COUNT"); do
      add_route "$link" "$(node_ip "$family" "$i")"
      add_route "$link" "$(pods "$family" "$i")" via "$(node_ip "$family" "$i")"
    done
  done
}

add_route() {                                                   # add_route LINK DESTINATION [via NODE]
  ! ip route add "${@:2}" dev "$1" || return 0
  ip link del "$1"
  die "cannot add a route to $2. All clusters use the same addresses; if another one is routed, run: ip link del kube-ITS_NAME"
}

# Unclosed connections keep a killed pod's namespace for minutes. It would answer for an address that a new pod gets after a boot.
disconnect_pods() {                                             # disconnect_pods N
  local link
  for link in $(ip -n "$NAME-$1" -br link | sed -n 's/^\(veth[^@]*\)@.*/\1/p'); do
    ip -n "$NAME-$1" link del "$link" 2>/dev/null || true       # The kernel may have removed it meanwhile.
  done
}
