# Three members of etcd with its defaults, for benches that source this after bench/agents.sh.

etcd() {                                                        # starts them; sets the leader's address ETCD and its ETCD_PID, and ETCD_FOLLOWERS
  local i first=${#STARTED[@]} cluster=m0=http://127.0.0.1:29900,m1=http://127.0.0.1:29910,m2=http://127.0.0.1:29920
  rm -rf "$DIR/etcd"; mkdir -p "$DIR/etcd"
  for i in 0 1 2; do
    "$KUBE_HOME/bin/etcd" --name m$i --data-dir "$DIR/etcd/m$i" --initial-cluster $cluster --log-level error \
      --listen-peer-urls http://127.0.0.1:299${i}0 --initial-advertise-peer-urls http://127.0.0.1:299${i}0 \
      --listen-client-urls http://127.0.0.1:299${i}1 --advertise-client-urls http://127.0.0.1:299${i}1 >"$DIR/etcd/m$i.log" 2>&1 &
    STARTED+=($!)
  done
  for _ in $(seq 150); do
    for i in 0 1 2; do
      # Counted, not just found: grep -q leaves early, and curl's broken pipe would count as a failure.
      if [ "$(curl -s http://127.0.0.1:299${i}1/metrics | grep -c '^etcd_server_is_leader 1')" = 1 ]; then
        ETCD=127.0.0.1:299${i}1 ETCD_PID=${STARTED[first + i]}
        ETCD_FOLLOWERS=127.0.0.1:299$(((i + 1) % 3))1,127.0.0.1:299$(((i + 2) % 3))1
        return
      fi
    done
    sleep 0.2
  done
  die "etcd elects nobody: see $DIR/etcd"
}
