# shellcheck shell=bash disable=SC2034
# What the scripts beside this file share. Sourced; every function says on stderr what it does, stdout is for results.
# What `make demo` runs on kind must work with bash 3.2 and the BSD tools of macOS: see DemoScriptsTest.
set -euo pipefail

ROOT=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
CACHE=${RINGRIFT_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/ringrift}         # outlives `make clean`: container storage, tools
KUBE=$ROOT/e2e/kube/kube
KIND_VERSION=v0.34.0 KIND_NODE=kindest/node:v1.34.3             # The notes of each release of kind list its nodes.
PYTHON_VERSION=3.15
MVNW=$ROOT/mvnw MAVEN=
KUBE_HOME=${RINGRIFT_KUBE_HOME:-${XDG_CACHE_HOME:-$HOME/.cache}/ringrift-kube}
VERSION=$(sed -n 's#.*<version>\(.*\)</version>.*#\1#p' "$ROOT/pom.xml" | head -n 1)
export RINGRIFT_KUBE_HOME=$KUBE_HOME

say() { printf '%s\n' "$*" >&2; }
step() { printf '\n==> %s  (%d s since the start)\n' "$*" "$SECONDS" >&2; }
die() { printf '%s: %s\n' "$(basename "$0")" "$*" >&2; exit 1; }
have() { type -P "$1" >/dev/null; }                             # A function of that name does not count.
sha256() { if have sha256sum; then sha256sum "$@"; else shasum -a 256 "$@"; fi; }
last_line() { sed -n '/[^[:space:]]/h; ${x;s/^[a-z]*: //;p;}' "$@"; }          # of a log, without the name of the script that wrote it
is_root() { [ "$(id -u)" = 0 ]; }

take_lock() {                                                   # take_lock FILE: until descriptor 9 is closed
  exec 9>"$1"
  # macOS has Perl, but no flock. The lock belongs to the descriptor, so it outlives either program.
  if have flock; then flock 9; else perl -MFcntl=:flock -e 'flock(STDOUT, LOCK_EX) or die "cannot lock $ARGV[0]: $!\n"' "$1" >&9; fi
}

in_background() {                                               # in_background COMMAND...: in a process group that end_groups can end
  set -m
  "$@" </dev/null &
  set +m
}

end_groups() {                                                  # end_groups [PID...]: empty arguments are ignored
  local group
  for group in "$@"; do [ -z "$group" ] || { kill -- "-$group" && wait "$group"; } 2>/dev/null || true; done
}

# ---------------------------------------------------------------- what has to be on the machine

apt_offers() { have apt-cache && LC_ALL=C apt-cache policy "$1" 2>/dev/null | grep -q 'Candidate: [0-9]'; }

apt_install() {                                                 # apt_install PACKAGE...
  is_root && have apt-get || return 1
  say "installing Debian packages: $*"
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null </dev/null && return 0
  apt-get update -qq && DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null </dev/null
}

unpack_package() {                                              # unpack_package PACKAGE DIRECTORY: that part of Debian's package, into the working directory
  { apt-get download -qq "$1" || { apt-get update -qq && apt-get download -qq "$1"; }; } >/dev/null 2>&1 &&
    dpkg-deb --fsys-tarfile "$1"_*.deb | tar -x "$2"
}

find_conda() { type -P micromamba || type -P mamba || type -P conda; }

conda_install() {                                               # conda_install PREFIX PACKAGE...: from conda-forge, once
  local prefix=$1 conda; shift
  [ ! -f "$prefix/.complete" ] || return 0
  conda=$(find_conda) || return 1
  say "installing $* from conda-forge into $prefix"
  rm -rf "$prefix"
  "$conda" create --yes --quiet --prefix "$prefix" --override-channels --channel conda-forge "$@" >&2 </dev/null && touch "$prefix/.complete"
}

use_download() {                                                # use_download TOOL...: puts their makers' releases on the PATH
  local directories
  directories=$("$ROOT/hack/download" "$@") && export PATH=$directories:$PATH
}

download_url() { local base=${RINGRIFT_DOWNLOAD_MIRROR:-https://}; echo "${base%/}/${1//+/%2B}"; }

stop_downloads() { export RINGRIFT_DOWNLOAD_LIST=/dev/null; }

# Compiling a tool takes minutes, so it waits until the download has been tried, and not only listed.
may_compile() { [ "${RINGRIFT_DOWNLOAD_LIST:-/dev/null}" = /dev/null ]; }

# An earlier download comes before the package managers, which would only fail again.
use_cached() { (stop_downloads; use_download "$@") && use_download "$@"; }

conditions() {                                                  # conditions [WORDS]: when, of which commit and on what a benchmark measures
  cat <<TEXT
$(date -u '+%Y-%m-%d %H:%M') UTC, commit $(git -C "$ROOT" rev-parse --short HEAD 2>/dev/null || echo unknown)${1:-}
CPU      $(sed -n 's/^model name\s*: //p' /proc/cpuinfo | head -n 1), $(nproc) cores, load $(cut -d' ' -f1-3 /proc/loadavg) at the start
TEXT
}

is_jdk25() {                                                    # a JDK (not a JRE) of version 25 or later
  [ -x "$1/bin/javac" ] && [ -x "$1/bin/jlink" ] && [ "$(sed -n 's/^JAVA_VERSION="\([0-9]*\).*/\1/p' "$1/release" 2>/dev/null || echo 0)" -ge 25 ]
}

use_jdk() { is_jdk25 "$1" && export JAVA_HOME=$1 PATH=$1/bin:$PATH; }

installed_jdk() {
  local d javac
  javac=$(readlink -f "$(command -v javac || true)") || true
  for d in "${JAVA_HOME:-}" "${javac%/bin/javac}" /usr/lib/jvm/*25* /usr/lib/jvm/* /opt/*jdk* "$HOME"/.sdkman/candidates/java/* "$HOME"/.jdks/* \
    {"$HOME",}/Library/Java/JavaVirtualMachines/*/Contents/Home /opt/homebrew/opt/openjdk*/libexec/openjdk.jdk/Contents/Home; do
    if [ -n "$d" ] && use_jdk "$d"; then return 0; fi
  done
  return 1
}

conda_jdk() { conda_install "$CACHE/jdk-25" openjdk=25 && use_own_jdk "$CACHE/jdk-25/lib/jvm"; }
downloaded_jdk() { use_download jdk && use_own_jdk "$(dirname "${PATH%%:*}")"; }

use_own_jdk() {
  local home=$1 trusted
  # Like a distribution's JDK, it trusts what this machine trusts. Behind a proxy, Maven could not download anything otherwise.
  for trusted in /etc/ssl/certs/java/cacerts /etc/pki/java/cacerts; do
    [ ! -r "$trusted" ] || [ "$trusted" -ef "$home/lib/security/cacerts" ] || ln -sf "$trusted" "$home/lib/security/cacerts"
  done
  use_jdk "$home"
}

find_jdk() {                                                    # exports JAVA_HOME, and puts its programs on the PATH; installs a missing JDK
  installed_jdk || { use_cached jdk && downloaded_jdk; } ||
    { apt_offers openjdk-25-jdk-headless && apt_install openjdk-25-jdk-headless && installed_jdk; } || conda_jdk || downloaded_jdk ||
    die "needs JDK 25 or later${JAVA_HOME:+, which JAVA_HOME=$JAVA_HOME is not}. Unpack Temurin 25 from https://adoptium.net and set JAVA_HOME to it"
}

own_python() {                                                  # prints the directory of a Python that runs wherever it is copied to
  local prefix=$CACHE/python-$PYTHON_VERSION
  if ! use_cached python && conda_install "$prefix" "python=$PYTHON_VERSION" pip; then echo "$prefix"; return; fi
  use_download python && dirname "${PATH%%:*}"
}

compiles_c23() { cc -std=c23 -fsyntax-only -x c - <<<'#include <stdio.h>' 2>/dev/null; }

find_cc() {                                                     # puts a C compiler on the PATH; installs a missing one
  compiles_c23 || { conda_install "$CACHE/gcc-16" gcc=16 && export PATH=$CACHE/gcc-16/bin:$PATH && compiles_c23; } ||
    die "needs a compiler for C23 as cc, such as GCC 16, or micromamba, mamba or conda to install one"
}

find_maven() {                                                  # sets MAVEN: this machine's if it is 3.10 or a later 3.x, else the wrapper
  [ -z "$MAVEN" ] || return 0
  case $(command mvn -B -v 2>/dev/null) in
    *'Apache Maven 3.'[1-9][0-9].*) MAVEN=$(type -P mvn) ;;
    *) MAVEN=$MVNW ;;
  esac
}

# Maven's own libraries still use what newer JDKs warn of. A build ends before the better compiler has paid for itself.
mvn() {
  local options='-XX:TieredStopAtLevel=1 --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED'
  [[ $HOME = *' '* ]] || options+=" -Duser.home=$HOME"          # Java ignores HOME, and Maven splits its options at spaces.
  [[ ${MAVEN_OPTS:-}${JAVA_TOOL_OPTIONS:-}${JDK_JAVA_OPTIONS:-} = *GC* ]] || options+=' -XX:+UseParallelGC'
  find_maven
  MAVEN_OPTS="$options ${MAVEN_OPTS:-}" "$MAVEN" -B -ntp -Dstyle.color=never -f "$ROOT/pom.xml" "$@"
}

CLASSPATHS=(dependency:build-classpath '-Dmdep.outputFile=${project.build.directory}/classpath')       # goals that leave what hack/lint compiles with

docker_runs() { have docker && docker info >/dev/null 2>&1; }   # the client alone is not enough
docker_error() { { docker info 2>&1 >/dev/null || true; } | sed -n '1{s/^ERROR: //;s/[.?]$//;p;}'; }

# Podman calls itself by the name under which it was started, but only its information has this field.
docker_is_podman() { [[ $(docker info --format '{{.Host.BuildahVersion}}' 2>/dev/null) = [0-9]* ]]; }

native_cpu() { uname -m | sed 's/x86_64/amd64/; s/aarch64/arm64/'; }

native_platform() {
  if ! docker_runs; then echo "linux/$(native_cpu)"
  elif docker_is_podman; then docker info --format 'linux/{{.Host.Arch}}'
  else docker version --format 'linux/{{.Server.Arch}}'
  fi
}

image_platform() {                                              # prints the platform that images are built for
  local platform=${RINGRIFT_PLATFORM:-${DOCKER_DEFAULT_PLATFORM:-$(native_platform)}}
  [[ $platform =~ ^linux/[a-z0-9]+(/v[0-9])?$ ]] || die "the platform is '$platform'; set RINGRIFT_PLATFORM to one platform, such as linux/amd64 or linux/arm64"
  echo "$platform"
}

install_buildah() {                                             # install_buildah [PACKAGE...]: those come with a missing buildah
  have buildah || apt_install buildah "$@" || return 1
  # Debian 13's buildah builds nothing without netavark, which apt only recommends. Older systems do not offer it.
  if is_root && [ "$(dpkg-query -W -f '${db:Status-Status}' netavark 2>/dev/null)" != installed ] && apt_offers netavark; then
    apt_install netavark || say "Warning: could not install netavark, which buildah may need."
  fi
}

find_builder() {                                                # sets BUILDER to docker or buildah
  if docker_runs; then BUILDER=docker; return; fi
  BUILDER=buildah
  install_buildah runc || {
    ! have docker || die "cannot use Docker: $(docker_error). Make 'docker info' work for this user, and try again"
    die "needs Docker (https://docs.docker.com/get-docker), or buildah on Linux, to build images"
  }
  ! have docker || say "Using buildah, because Docker does not answer: $(docker_error)"
}

BUILDAH_STORE=(--root "$CACHE/images/root" --runroot "$CACHE/images/run")      # its own: nothing lands under /var/lib/containers
buildah_store() { command buildah "${BUILDAH_STORE[@]}" "$@"; }

# packed FILE DIRECTORY NAME: NAME in DIRECTORY as a .tar.gz that has the commit's time, and is the same from the same files
packed() {
  local time=${SOURCE_DATE_EPOCH:-$(git -C "$ROOT" log -1 --format=%ct 2>/dev/null || date +%s)}
  # Only GNU tar can fix order, times and owners.
  [[ $(tar --version) = *GNU* ]] || { COPYFILE_DISABLE=1 tar -C "$2" -czf "$1" "$3"; return; }
  tar --sort=name --mtime="@$time" --owner=0 --group=0 --numeric-owner --mode=u+rw,go+r,go-w -C "$2" -cf - "$3" | gzip -n9 >"$1"
}

unpack_image() {                                                # unpack_image NAME DIRECTORY [FROM]: the layers of NAME.tar in target/images or FROM
  local archive=${3:-$ROOT/target/images}/$1.tar layers layer
  [ -f "$archive" ] || die "there is no $archive; build it with: make images"
  layers=$(mktemp -d)
  rm -rf "$2"; mkdir -p "$2"
  tar -xf "$archive" -C "$layers"
  for layer in $(sed 's/.*"Layers":\[\([^]]*\)\].*/\1/; s/[",]/ /g' "$layers/manifest.json"); do tar -xpf "$layers/$layer" -C "$2"; done
  rm -rf "$layers"
}

# unpack_program NAME DIRECTORY [FROM]: the same for its Java program to run there, with the image's flags in DIRECTORY/flags
unpack_program() {
  unpack_image "$@"
  sed "s#/opt/ringrift#$2/opt/ringrift#" "$2/opt/ringrift/$1.jvm" >"$2/flags"
}

# unpack_operator DIRECTORY: sets OPERATOR to the properties by which the operator's tests start it there
unpack_operator() {
  unpack_program operator "$1"
  OPERATOR=("-Dringrift.operator.java=$1/opt/ringrift/jre" "-Dringrift.operator.jar=$1/opt/ringrift/ringrift-operator.jar" "-Dringrift.operator.flags=$1/flags")
}

# ---------------------------------------------------------------- kubectl and helm

find_clients() {                                                # puts a kubectl and a helm on the PATH that fit the cluster
  if [ -x "$KUBE_HOME/bin/kubectl" ] && [ -x "$KUBE_HOME/bin/helm" ]; then export PATH=$KUBE_HOME/bin:$PATH; return; fi
  get_clients have helm
}

# The tests need Helm 4, whichever Helm the machine has.
use_clients() { get_clients has_helm4; }
has_helm4() { [[ $(helm version --short 2>/dev/null) = v4* ]]; }

get_clients() {                                                 # get_clients COMMAND...: the command says whether the machine's Helm will do
  local missing=()
  kubectl_is_current || missing+=(kubectl)
  "$@" || missing+=(helm)
  [ ${#missing[@]} = 0 ] || use_cached "${missing[@]}" || use_kube_clients --no-compile || use_download "${missing[@]}" ||
    { may_compile && use_kube_clients; } ||
    die "could not get ${missing[*]}. Install Helm 4 (https://helm.sh/docs/intro/install) and kubectl 1.29 or later (https://kubernetes.io/docs/tasks/tools)"
}

use_kube_clients() { local directory; directory=$("$KUBE" clients "$@") && export PATH=$directory:$PATH; }

has_go() { "$ROOT/hack/plugin" probe 2>/dev/null; }

kubectl_is_current() {
  have kubectl || return 1
  local minor; minor=$(kubectl version --client -o json 2>/dev/null | sed -n 's/.*"minor": *"\([0-9]*\).*/\1/p' | head -n 1)
  [ "${minor:-0}" -ge 29 ]                                      # native sidecars
}
