# shellcheck shell=bash
# The names of our images in the registry that RINGRIFT_REGISTRY names. Sourced after lib.sh.

find_registry() {                                               # sets REGISTRY, which always begins with a host
  local form='^[a-zA-Z0-9.-]+(:[0-9]+)?(/[a-z0-9]+([._-]+[a-z0-9]+)*)*$'
  REGISTRY=${RINGRIFT_REGISTRY%/}
  case ${REGISTRY%%/*} in
    index.docker.io | registry-1.docker.io | registry.hub.docker.com) REGISTRY=docker.io${REGISTRY#"${REGISTRY%%/*}"} ;;
    *[.:]* | localhost) ;;
    *) REGISTRY=docker.io/$REGISTRY ;;                          # Docker reads a name without a host this way.
  esac
  (LC_ALL=C; [[ $REGISTRY =~ $form ]]) ||
    die "RINGRIFT_REGISTRY is '$RINGRIFT_REGISTRY'; it must be a host with an optional path in lower case, such as registry.example.com/team"
  case $REGISTRY in
    docker.io | docker.io/*/*) die "RINGRIFT_REGISTRY is '$RINGRIFT_REGISTRY'; for Docker Hub it must be docker.io/YOUR_ACCOUNT" ;;
  esac
}

# Docker Hub allows only one path component after the account.
repository() { case $REGISTRY in docker.io/*) echo "ringrift-$1" ;; *) echo "ringrift/$1" ;; esac; }

image_options() { echo "--set $1.registry=$REGISTRY --set $1.repository=$(repository "$2")"; }    # image_options CHART_KEY NAME: for Helm
