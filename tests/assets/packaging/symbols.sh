#!/bin/bash
# symbols.sh: the build's check reports the glibc that binaries need, and names one that needs too new a library.
# shellcheck source=steps.sh
. "$(dirname "$0")/steps.sh"
check=$(realpath "$(dirname "$0")/../../../packaging/check_symbols.py")
cd "$(mktemp -d)"
trap 'rm -r "$PWD"' EXIT

# needing VERSION: a directory with a library that needs this symbol version. The library that defines it needs nothing.
needing() {
  mkdir -p "$1/nested"
  echo "$1 { global: f; };" > versions
  cc -shared -nostdlib -fPIC -Wl,--version-script=versions -o "$1/libdefines.so" -x c - <<< 'void f(void) {}'
  cc -shared -nostdlib -fPIC -o "$1/nested/needs" -x c - -x none "$1/libdefines.so" <<< 'void f(void); void g(void) { f(); }'
}

for version in GLIBC_2.28 GLIBC_2.4 GLIBCXX_3.4.25; do
  needing $version
  says '2 binaries need at most glibc 2.28' "$check" $version
done
for version in GLIBC_2.29 GLIBC_2.34 GLIBCXX_3.4.29; do
  needing $version
  says "^nested/needs needs $version.Enterprise Linux with glibc 2.28" fails "$check" $version 2.28
  says '2 binaries need at most glibc 2.34' "$check" $version
done
for version in GLIBC_2.35 GLIBC_ABI_DT_RELR GLIBCXX_3.4.30 CXXABI_1.3.14; do
  needing $version
  says "^nested/needs needs $version.Enterprise Linux with glibc 2.34" fails "$check" $version
done
mkdir empty
says 'there is no binary' fails "$check" empty
