# shellcheck shell=bash
# Sourced by the benchmarks that run the operator as its image starts it, with a real API server and simulated agents.

measure_operator() {                                            # measure_operator CLASS ARGUMENT...
  local operator=$ROOT/operator paths=$ROOT/target/bench/operator.classpath
  find_jdk
  find_maven
  find_clients
  [ -f "$operator/target/ringrift-operator.jar" ] || "$ROOT/hack/build"
  mkdir -p "$(dirname "$paths")"
  mvn -q test-compile dependency:build-classpath -pl operator -Dmdep.outputFile="$paths" >&2
  "$ROOT/hack/images" operator
  unpack_operator "$ROOT/target/bench/operator-image"

  cat <<TEXT
$(conditions ", agents speak TLS")
kernel   $(uname -r), JDK $(java -version 2>&1 | sed -n 2p)
TEXT
  cd "$operator" || exit
  ulimit -n "$(ulimit -Hn)"
  # shellcheck disable=SC2086,SC2153
  exec java ${RINGRIFT_BENCH_JAVA_OPTS:-} -Xmx3g -XX:+UseSerialGC -XX:TieredStopAtLevel=1 --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED -Djava.util.logging.manager=org.jboss.logmanager.LogManager "${OPERATOR[@]}" \
    -cp "target/test-classes:target/classes:$(cat "$paths")" "io.ringrift.operator.$1" "${@:2}"
}
