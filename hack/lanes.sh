# shellcheck shell=bash disable=SC2034
# The lanes of hack/test, which sources this. A lane is a line of the table and a function.

# The lanes run in this order. Their schedule says what may run beside them:
#   idle    it runs in the background, on the CPU that other lanes leave; no result may depend on its speed
#   any     images may be built beside it
#   quiet   only idle lanes, because some agents elect within 75 to 150 ms
#   alone   nothing, because a starved member is declared dead
# hack/probe knows the needs, except for classes and jars, which are built.
# lint-python is the last idle lane, because it waits while Python's tests hold the virtual environment.
LANE_TABLE='
lint-java        idle   classes
lint-shell       idle   shellcheck
lint-page        idle   node
lint-go          idle   go
simulations      idle   classes
lint-python      idle   python
unit             any    classes
unit-slow        any    classes
spring-boot      any    classes
python-unit      any    python
smoke            quiet  jars python
operator-smoke   quiet  jars released-api-server helm
plugin           any    go
chart            any    classes helm prometheus
agents           quiet  jars linux strace
search           quiet  classes linux
python           quiet  jars linux python
page             quiet  jars node chromium
releases         quiet  jars linux history
released-clients quiet  jars linux python history
operator         quiet  jars api-server helm go
operator-oldest  quiet  jars api-server helm go
faults           alone  jars namespaces python
pods             alone  jars kubernetes helm prometheus
pods-oldest      alone  jars kube helm prometheus
'
QUICK_LANES='lint-page unit python-unit smoke operator-smoke plugin'
CHECK_LANES='lint-java lint-shell lint-python lint-page lint-go unit unit-slow python-unit plugin'
LONG_LANES='spring-boot operator-oldest pods-oldest'

# Kubernetes' programs, which live for minutes here, collect their garbage less often: a fifth of the API server's processor time.
export GOGC=${GOGC:-400}

is_long() { [ "$RINGRIFT_TIER" = full ]; }
kubernetes_version() { if is_long; then echo "${RINGRIFT_KUBE_VERSION:-newest}"; else echo "${RINGRIFT_KUBE_VERSION:-released}"; fi; }
can_build_images() { "$ROOT/hack/probe" kubernetes 2>/dev/null; }

# For what no test runner counts: a part of a test, or a class whose @BeforeAll aborts.
report_skip() { echo "1 skipped, because $1"; }

junit() {                                                       # junit EXCLUDED_TAGS ARGUMENT...
  local options=("-DexcludedGroups=$1,manual" -Dringrift.upgrades.seconds=120)
  is_long || options=("-DexcludedGroups=$1,manual,long" -Dringrift.sim.hybrid.seeds=500 -Dringrift.sim.seeds=50 -Dringrift.sim.lasting.seeds=20 -Dringrift.sim.recovery.seeds=4)
  mvn --fail-at-end -DfailIfNoTests=true "-Dringrift.seed=$RINGRIFT_SEED" "${options[@]}" "${@:2}"
}

integration() {                                                 # integration MODULE EXCLUDED_TAGS [OPTION...]: of its packaged jar
  junit "$2" failsafe:integration-test@default failsafe:verify@default -pl "$1" "${@:3}"
}

# The operator runs as its image starts it, with its Java, flags and AOT cache. Where no image can be built, its jar runs.
against_api_server() {                                          # against_api_server KUBERNETES EXCLUDED_TAGS [OPTION...]
  local OPERATOR=()
  use_clients
  "$ROOT/hack/plugin"
  "$ROOT/hack/plugin" gitops
  if can_build_images; then "$ROOT/hack/images" operator; unpack_operator "$ROOT/target/test/operator"; fi
  export RINGRIFT_KUBE_VERSION=$1
  "$KUBE" server >/dev/null
  integration operator "$2" -Papi-server ${OPERATOR[@]+"${OPERATOR[@]}"} "${@:3}"
}

choose_cluster() {                                              # Faults below Kubernetes need e2e/kube. Naming a version chooses that over kind.
  if "$KUBE" probe; then RINGRIFT_KUBE_VERSION=$(kubernetes_version); export RINGRIFT_KUBE_VERSION; fi
}

# These are compiled and installed while Maven downloads, and while tests wait.
prepare_tools() {                                               # prepare_tools LANES
  [[ "$1 " != *' python-unit '* ]] || "$ROOT/hack/python" interpreter || true
  [[ "$1 " != *' plugin '* ]] || "$ROOT/hack/plugin"
  # The lane lint-go compiles the same libraries, and needs only idle CPU for it.
  [[ "$1 " != *' operator '* || "$1 " = *' lint-go '* ]] || "$ROOT/hack/plugin" gitops
}

# What the later lanes need and can be made beside the first ones. Each step does nothing when it is repeated.
prepare_images() {
  choose_cluster
  "$ROOT/hack/images"
  "$ROOT/hack/release" archives
  [ "$("$ROOT/hack/cluster" whose e2e)" != kube ] || "$KUBE" build
  if "$ROOT/hack/probe" history; then "$ROOT/hack/released" images; fi
  "$ROOT/hack/images" worker                                    # It is last, because it waits while Python's tests hold the virtual environment.
}

lane_build() {
  if [ "$BUILD" = jars ]; then "$ROOT/hack/build" java; "$ROOT/hack/build" classes e2e; else "$ROOT/hack/build" classes; fi
}

lane_lint_java() { "$ROOT/hack/lint" java; }
lane_lint_shell() { "$ROOT/hack/lint" shell; }
lane_lint_python() { "$ROOT/hack/python" lint; }
lane_lint_page() { "$ROOT/hack/page" lint; }
lane_lint_go() { "$ROOT/hack/plugin" lint; }

PROPERTY_TESTS='**/*Properties.java'

# The simulations share one JVM, because its optimizing compiler would cost each further one half a minute of CPU.
# The property tests are faster without that compiler. They take both cores, because the next lane often waits for them.
lane_simulations() {
  local status=0 options=(surefire:test -DtempDir=simulations)
  junit root "${options[@]}" -Dtest.forks=1 -pl agent -Dgroups=simulation -DargLine=-XX:TieredStopAtLevel=4 || status=1
  junit simulation "${options[@]}" -Dtest.forks=2 -pl agent,operator "-Dsurefire.includes=$PROPERTY_TESTS" || status=1
  return "$status"
}

unit_tests() { junit "$1" surefire:test -pl clients/java,agent,operator,e2e "-Dsurefire.excludes=$PROPERTY_TESTS,**/chart/*" "${@:2}"; }
lane_unit() { unit_tests simulation,slow; }
lane_unit_slow() { unit_tests simulation -Dgroups=slow; }
lane_spring_boot() { "$ROOT/hack/java-client" sample package "${CLASSPATHS[@]}"; "$ROOT/hack/lint" sample; }
lane_python_unit() { "$ROOT/hack/python" marked 'not agents and not long' --numprocesses 3 --dist worksteal; }
lane_smoke() { "$ROOT/hack/python" marked smoke; }

lane_operator_smoke() {
  use_clients
  RINGRIFT_KUBE_VERSION=released integration operator simulation -Papi-server -Dgroups=smoke -Dtest.forks=1
}

lane_plugin() { "$ROOT/hack/plugin" test; }
lane_chart() { use_clients; junit simulation surefire:test -pl e2e '-Dtest=**/chart/*Test'; }

lane_agents() {
  local status=0
  integration agent releases,root,alone || status=1
  ! is_long || integration agent root -Dgroups=alone -Delection.forks=1 || status=1
  return "$status"
}

lane_search() {
  local what=(known)
  ! is_long || what+=("$((RINGRIFT_SEED + 1))-$((RINGRIFT_SEED + 200))")
  "$ROOT/hack/search" --built "${what[@]}"
}

lane_python() { if is_long; then "$ROOT/hack/python" test --long; else "$ROOT/hack/python" test -m 'agents and not smoke'; fi; }
lane_page() { "$ROOT/hack/page" test; }
lane_releases() { "$ROOT/hack/released" agent; integration agent root -Dgroups=releases; }
lane_released_clients() { if is_long; then "$ROOT/hack/released-clients" --long; else "$ROOT/hack/released-clients"; fi; }

lane_operator() {
  local version excluded=simulation
  version=$(kubernetes_version)
  [ "$version" != released ] || excluded+=,smoke                # The lane operator-smoke runs them on that version.
  against_api_server "$version" "$excluded"
}

lane_operator_oldest() { RINGRIFT_TIER=short against_api_server oldest simulation '-Dit.test=ApiServerRulesIT,DesiredObjectsIT,ReleaseHealthIT#aReleaseWaits*'; }

lane_faults() {
  find_cc
  compgen -G '/usr/lib/*-linux-gnu*/faketime/libfaketimeMT.so.1' >/dev/null || apt_install libfaketime ||
    report_skip "the clock faults of the history tests need libfaketime (apt-get install libfaketime)"
  integration agent simulation -Dgroups=root -Delection.forks=1
}

lane_pods() {
  use_clients
  "$ROOT/hack/plugin"
  prepare_images
  [ -x "$ROOT/target/kubectl-ringrift" ] || report_skip "the plugin's tests need Go"
  if [ "$("$ROOT/hack/cluster" whose e2e)" = kube ]; then
    "$KUBE" policies                                            # By now, lint-go has compiled its libraries on idle CPU.
  else
    report_skip "node faults and drains need e2e/kube; see: e2e/kube/kube probe"
  fi
  trap '[ -n "${RINGRIFT_E2E_KEEP:-}" ] || "$ROOT/hack/cluster" down e2e' EXIT
  # The tests make a cluster by hack/cluster themselves; one that is given gets the images here.
  [ "$("$ROOT/hack/cluster" whose e2e)" != given ] || "$ROOT/hack/cluster" load e2e "$ROOT"/target/images/{agent,operator,helper}.tar
  junit simulation verify -pl e2e -Pe2e -Dsurefire.skip=true
}

lane_pods_oldest() {
  "$ROOT/hack/cluster" down e2e                                 # RINGRIFT_E2E_KEEP may have kept one of another version.
  RINGRIFT_TIER=short RINGRIFT_KUBE_VERSION=oldest lane_pods
}
