#!/bin/sh
# Stands in for the program that it is named after, on the machine of DemoScriptsTest. It records every call.
set -eu
name=${0##*/}
echo "$name $*" >>"$HOME/calls"

value_of() {                                                    # value_of OPTION ARGUMENT...
  option=$1
  while shift && [ $# -gt 1 ]; do [ "$1" != "$option" ] || { echo "$2"; return; }; done
  return 1
}

version() { cat "$HOME/$name.version" 2>/dev/null || echo "$1"; }

! grep -qsxF "$name ${1:-}" "$HOME/failing" || { echo "$name $1 is broken" >&2; exit 1; }

case "$name ${1:-}" in
  'id -u') echo 501 ;;
  'uname -s') echo Darwin ;;
  'uname -m') echo arm64 ;;
  'mvn -B')
    [ "$2" != -v ] || { echo 'Apache Maven 3.10.3'; exit; }
    for module in agent operator; do
      mkdir -p "$module/target"
      echo jar >"$module/target/ringrift-$module.jar"
    done ;;
  'docker info') [ ! -f "$HOME/podman" ] || echo "${3:-}" | sed 's/{{.Host.BuildahVersion}}/1.28.2/; s/{{.Host.Arch}}/arm64/' ;;
  'docker load' | 'docker tag' | 'docker pull') ;;
  'docker image') cat "$HOME/base" 2>/dev/null || true ;;
  'docker version') if [ -f "$HOME/podman" ]; then echo linux/linux/; else echo linux/arm64; fi ;;
  'docker push')
    if [ -f "$HOME/immutable" ]; then
      ! grep -qxF "$*" "$HOME/immutable" || { echo 'tag invalid: the tag is immutable' >&2; exit 1; }
      echo "$*" >>"$HOME/immutable"
    fi
    [ "$2" != --digestfile ] || printf 'sha256:1%063d' 0 >"$3"
    printf 'digest: sha256:%064d size: 1\n' 0 ;;
  'docker build')
    ! grep -E -e '--(chmod|mount|link)' "$(value_of -f "$@")" >&2 || { echo 'that option requires BuildKit' >&2; exit 1; } ;;
  'docker save') echo "image $(cat "$HOME/base" 2>/dev/null)" >"$(value_of -o "$@")" ;;
  'docker ps') { [ -f "$HOME/stopped" ] && [ "$3" != --all ]; } || cat "$HOME/containers" 2>/dev/null || true ;;
  'kind create')
    [ ! -f "$HOME/containers" ]
    cat "$(value_of --config "$@")" >"$HOME/nodes"
    echo "$(value_of --name "$@")-control-plane" >"$HOME/containers" ;;
  'kind export') touch "$(value_of --kubeconfig "$@")" ;;
  'kind load') [ -f "$3" ] ;;
  'kind delete') rm -f "$HOME/containers" "$HOME/stopped" ;;
  'kind version') version 'kind v0.31.0' ;;
  'helm version') version v4.0.0 ;;
  'go env') if [ "$2" = GOTOOLCHAIN ]; then cat "$HOME/toolchain" 2>/dev/null || echo auto; else version go1.27.5; fi ;;
  'go install') mkdir -p "$GOBIN"; ln -s "$0" "$GOBIN/kind" ;;
  'go build') touch "$(value_of -o "$@")" ;;
  'micromamba create')
    bin=$(value_of --prefix "$@")/bin
    mkdir -p "$bin"
    ln -s "$0" "$bin/kubectl"
    ln -s "$0" "$bin/helm" ;;
  'kubectl version') echo '"minor": "35",' ;;
  'helm upgrade') echo '{"podAnnotations":{"ringrift.io/build":"1"}}' >"$HOME/release"; echo crd >"$HOME/crds" ;;
  'helm get') cat "$HOME/release" ;;
  'helm uninstall') rm "$HOME/release" ;;
  'kubectl apply') echo rrc/demo >>"$HOME/resources" ;;
  'kubectl annotate') echo make-demo >"$HOME/mark" ;;
  'kubectl config') echo kind-mine ;;
  'kubectl delete') if [ "$2" = crd ]; then rm "$HOME/crds"; else sed -i.old /demo/d "$HOME/resources"; fi ;;
  'kubectl get')
    case $* in
      'get crd '*) cat "$HOME/crds" ;;
      'get nodes '*) cat "$HOME/platforms" ;;
      *installed-by*) cat "$HOME/mark" ;;
      *'-o name') cat "$HOME/resources" ;;
    esac 2>/dev/null || true ;;
  'kubectl '* | 'helm '*) [ -f "$KUBECONFIG" ] ;;
  *) echo "no stand-in for: $name $*" >&2; exit 1 ;;
esac
