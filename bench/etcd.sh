# shellcheck shell=bash disable=SC2034
# Three members of etcd with its defaults, for benches that source this after bench/agents.sh.

etcd_member() {                                                 # etcd_member N: starts or restarts one
  local cluster=m0=http://127.0.0.1:29900,m1=http://127.0.0.1:29910,m2=http://127.0.0.1:29920
  "$KUBE_HOME/bin/etcd" --name "m$1" --data-dir "$DIR/etcd/m$1" --initial-cluster $cluster --log-level error \
    --listen-peer-urls "http://127.0.0.1:299${1}0" --initial-advertise-peer-urls "http://127.0.0.1:299${1}0" \
    --listen-client-urls "http://127.0.0.1:299${1}1" --advertise-client-urls "http://127.0.0.1:299${1}1" >"$DIR/etcd/m$1.log" 2>&1 &
  STARTED+=($!) ETCD_PIDS[$1]=$!
}

etcd() {                                                        # starts them, and finds the leader
  local i
  rm -rf "$DIR/etcd"; mkdir -p "$DIR/etcd"
  for i in 0 1 2; do etcd_member $i; done
  find_etcd_leader
}

find_etcd_leader() {                                            # sets the leader's address ETCD, its ETCD_PID and ETCD_INDEX, and ETCD_FOLLOWERS
  local i
  for _ in $(seq 150); do
    for i in 0 1 2; do
      # Counted, not just found: grep -q leaves early, and curl's broken pipe would count as a failure.
      if [ "$(curl -s http://127.0.0.1:299${i}1/metrics | grep -c '^etcd_server_is_leader 1')" = 1 ]; then
        ETCD=127.0.0.1:299${i}1 ETCD_PID=${ETCD_PIDS[i]} ETCD_INDEX=$i
        ETCD_FOLLOWERS=127.0.0.1:299$(((i + 1) % 3))1,127.0.0.1:299$(((i + 2) % 3))1
        return
      fi
    done
    sleep 0.2
  done
  die "etcd elects nobody: see $DIR/etcd"
}
