#!/bin/sh
# Runs the Maven that .mvn/wrapper/maven-wrapper.properties pins, on JDK 25. Whichever is missing is installed into the user's cache.
# MVNW_REPOURL names a mirror of Maven Central for that download. This is POSIX shell, because the Dockerfiles run it too.
set -eu
root=$(cd "$(dirname "$0")" && pwd)

die() { echo "mvnw: $*" >&2; exit 1; }
property() { sed -n "s/^$1=//p" "$root/.mvn/wrapper/maven-wrapper.properties"; }
download() { if command -v curl >/dev/null; then curl -fsSL --retry 3 "$1"; else "$JAVA_HOME/bin/java" "$root/.mvn/wrapper/Download.java" "$1"; fi; }
sha256() { if command -v sha256sum >/dev/null; then sha256sum; else shasum -a 256; fi | cut -d' ' -f1; }

# An image's build context has no hack/, and its JDK is the right one.
[ ! -x "$root/hack/jdk" ] || JAVA_HOME=$("$root/hack/jdk")
export JAVA_HOME

url=$(property distributionUrl)
[ -z "${MVNW_REPOURL:-}" ] || url=$MVNW_REPOURL/org/apache/maven/${url#*/org/apache/maven/}
name=$(basename "$url" -bin.tar.gz)
cache=${RINGRIFT_CACHE:-${XDG_CACHE_HOME:-$HOME/.cache}/ringrift}

if [ ! -x "$cache/$name/bin/mvn" ]; then
  echo "downloading $name, once, into $cache" >&2
  mkdir -p "$cache" || die "cannot write to $cache; set RINGRIFT_CACHE to a directory of yours"
  unpacked=$(mktemp -d "$cache/unpacking.XXXXXX")
  trap 'rm -rf "$unpacked"' EXIT
  download "$url" >"$unpacked/maven.tar.gz" || die "could not download $url; set MVNW_REPOURL to a mirror of Maven Central, or install Maven 3.9"
  [ "$(sha256 <"$unpacked/maven.tar.gz")" = "$(property distributionSha256Sum)" ] || die "$url does not have the checksum in .mvn/wrapper/maven-wrapper.properties"
  tar -xzf "$unpacked/maven.tar.gz" -C "$unpacked"
  # Another run may have been faster.
  mv "$unpacked/$name" "$cache/" 2>/dev/null || [ -x "$cache/$name/bin/mvn" ]
  rm -rf "$unpacked"
fi

MAVEN_OPTS="--sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED ${MAVEN_OPTS:-}"
# Java asks the system for the home directory, and ignores HOME. Maven splits its options at spaces.
case $HOME in *' '*) ;; *) MAVEN_OPTS="-Duser.home=$HOME $MAVEN_OPTS" ;; esac
export MAVEN_OPTS
exec "$cache/$name/bin/mvn" "$@"
