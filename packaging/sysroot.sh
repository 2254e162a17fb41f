#!/bin/bash
# Downloads what build.sh needs to make executables for glibc 2.28 (Enterprise Linux 8), from conda-forge:
#
#   packaging/sysroot.sh amd64|arm64 DIRECTORY
#
# DIRECTORY/glibc is only linked against. DIRECTORY/libsqlite3.so is shipped, because the library from NuGet needs glibc 2.34.
set -euo pipefail
[ $# -eq 2 ] || { sed -n '2,6s/^# \?//p' "$0"; exit 2; }

# These builds of SQLite need no library other than glibc. Other builds of the same version need ICU.
case $1 in
  amd64) platform=linux-64 sqlite=3.51.2=h0c1763c_0 ;;
  arm64) platform=linux-aarch64 sqlite=3.51.2=h022381a_0 ;;
  *) echo "sysroot.sh: there is no architecture '$1'; use amd64 or arm64" >&2; exit 2 ;;
esac

mkdir -p "$(dirname "$2")"
work=$(mktemp -d "$(realpath "$2").XXXXXX")
trap 'rm -rf "$work"' EXIT
micromamba create --yes --quiet --prefix "$work/conda" --platform "$platform" --override-channels --channel conda-forge --no-deps \
  "sysroot_$platform=2.28" "kernel-headers_$platform=4.18" "libsqlite=$sqlite"

# DIRECTORY appears only when it is complete, because build.sh uses it if it exists.
mkdir "$work/result"
mv "$work"/conda/*-conda-linux-gnu/sysroot "$work/result/glibc"
cp -L "$work/conda/lib/libsqlite3.so" "$work/result"
cp "$work"/conda/conda-meta/libsqlite-*.json "$work/result/libsqlite.json" # Its version and license, for the notices.
mv -T "$work/result" "$2"
