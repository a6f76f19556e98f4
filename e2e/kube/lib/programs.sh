# shellcheck shell=bash disable=SC2034
# The programs: Debian's packages, and Kubernetes itself from Go modules. Sourced by ../kube.

PACKAGES='runc containernetworking-plugins iptables nftables conntrack iproute2 socat ethtool openssl buildah util-linux procps'
NEEDED='runc nft iptables ip socat openssl buildah unshare nsenter'
OLDEST_GO=1.21                                                  # from there on Go fetches the version that go.mod names by itself

is_installed() { [ "$(dpkg-query -W -f '${db:Status-Status}' "$1" 2>/dev/null)" = installed ]; }

missing_packages() {
  local p
  for p in $PACKAGES; do
    # Docker's packages bring their own runc, and apt would remove them to install Debian's.
    [ "$p" != runc ] || ! command -v runc >/dev/null || continue
    is_installed "$p" || echo "$p"
  done
  # Debian 13's buildah builds nothing without netavark, which apt only recommends. Older systems do not offer it.
  is_installed netavark || [[ $(LC_ALL=C apt-cache policy netavark 2>/dev/null) != *'Candidate: '[0-9]* ]] || echo netavark
}

install() {
  [ "$(id -u)" = 0 ] || die "install needs root: sudo $0 install"
  command -v apt-get >/dev/null || die "install supports only apt; install these packages yourself: $PACKAGES"
  [ -n "$(missing_packages)" ] || return 0
  apt-get update -qq || say "the package lists could not be refreshed; using the cached lists"
  local missing
  mapfile -t missing < <(missing_packages)                      # Only now does a fresh machine know what apt offers.
  say "installing Debian packages: ${missing[*]}"
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >/dev/null </dev/null ||
    die "apt-get could not install them (its output is above)"
}

can_run_here() {
  can_isolate
  local c missing=()
  for c in $NEEDED; do command -v "$c" >/dev/null || missing+=("$c"); done
  [ ${#missing[@]} = 0 ] || die "missing: ${missing[*]}; run: $0 install"
}

makers_release() { "$HERE/../../hack/download" "$@"; }          # makers_release TOOL...: prints their directories

needed_go() { sed -n 's/^go //p' "${GO_MODULE:-$HERE}/go.mod"; }

installed_go() {                                                # puts a Go that is new enough on the PATH
  local dir v oldest
  for dir in '' /usr/local/go/bin /usr/lib/go/bin "$HOME/go/bin"; do
    [ -z "$dir" ] || PATH=$dir:$PATH
    v=$(go env GOVERSION 2>/dev/null) || continue
    if [[ $(go env GOTOOLCHAIN) = *auto ]]; then oldest=$OLDEST_GO; else oldest=$(needed_go); fi
    [ "$(printf '%s\n' "$oldest" "${v#go}" | sort -V | head -n 1)" = "$oldest" ] && return 0
  done
  return 1
}

find_go() {                                                     # the same, but downloads a missing Go
  local directory
  ! installed_go || return 0
  if directory=$(makers_release go); then PATH=$directory:$PATH; unset GOROOT; return; fi
  die "needs Go $(needed_go) or newer on the PATH, or at least $OLDEST_GO with GOTOOLCHAIN=auto. Debian 12's package is too old: take it from https://go.dev/dl, unpack to /usr/local/go"
}

build_flags() {                                                 # one a line
  local version='-s -w' p
  for p in k8s.io/component-base/version k8s.io/client-go/pkg/version; do
    version+=" -X $p.gitVersion=$VERSION -X $p.gitMajor=1 -X $p.gitMinor=$(cut -d. -f2 <<<"$VERSION")"
  done
  printf '%s\n' -mod=readonly -trimpath -tags=no_btrfs,no_devmapper,no_zfs "-ldflags=$version"
}

go_build() {                                                    # go_build PACKAGE...: into $BIN
  local flag flags=()
  while IFS= read -r flag; do flags+=("$flag"); done < <(build_flags)
  (cd "$HERE" && CGO_ENABLED=0 go build "${flags[@]}" -o "$BIN/" "$@") ||
    die "go build failed (its output is above); the next attempt reuses what was built"
  [ ! -f "$BIN/server" ] || mv "$BIN/server" "$BIN/etcd"
}

# Helm is not in go.mod, because it does not compile with the libraries of a newer Kubernetes.
build_helm() {
  GOBIN=$BIN CGO_ENABLED=0 go install -trimpath -ldflags='-s -w' "helm.sh/helm/v4/cmd/helm@$(makers_release --pin helm)" ||
    die "Helm could not be compiled (Go's output is above); the next attempt reuses what was built"
}

stamp() {                                                       # all that decides what is built
  { cat "$HERE"/go.mod "$HERE"/go.sum "$HERE"/*/main.go; build_flags; makers_release --pin helm; } | sha256sum | cut -d' ' -f1
}

is_current() { [ "$(cat "$BIN/.stamp" 2>/dev/null)" = "$(stamp)" ]; }

compile_pinned() {
  ! is_current || return 0
  find_go
  mkdir -p "$BIN"
  exec 9>"$HOME_DIR/build.lock"; flock 9                        # two at once would take twice as long, both
  if ! is_current; then
    say "building Kubernetes $VERSION and what it runs on, from Go modules: about 12 minutes on two cores, once"
    rm -f "$BIN/.stamp"
    go_build tool ./coredns ./pause
    build_helm
    stamp >"$BIN/.stamp"
  fi
  exec 9>&-
}

pause_image() {                                                 # what every pod's sandbox runs
  [ -f "$HOME_DIR/pause.tar" ] && [ "$HOME_DIR/pause.tar" -nt "$BIN/pause" ] && return 0
  local d; d=$(mktemp -d)
  cp "$BIN/pause" "$d/"
  printf 'FROM scratch\nCOPY pause /pause\nUSER 65535:65535\nENTRYPOINT ["/pause"]\n' >"$d/Dockerfile"
  buildah_in "$d" bud -q --pull-never -t localhost/pause:1 "$d" >/dev/null
  buildah_in "$d" push -q localhost/pause:1 "docker-archive:$d/pause.tar:localhost/pause:1"
  mv "$d/pause.tar" "$HOME_DIR/pause.tar"
  rm -rf "$d"
}

buildah_in() { local d=$1; shift; BUILDAH_ISOLATION=chroot buildah --root "$d/root" --runroot "$d/run" --storage-driver vfs "$@"; }
