#!/bin/bash
# Makes the archive, the Debian packages and the RPMs from a compiled tree. build.sh calls it for each architecture.
#
#   packaging/package.sh OUT VERSION amd64|arm64 TREE [MGRP...]
#
# An unpacked archive is such a tree. MGRP prints the help texts and completions; by default it is TREE/mgrp.
set -euo pipefail
[ $# -ge 4 ] || { sed -n '2,6s/^# \?//p' "$0"; exit 2; }
umask 022
mkdir -p "$1"
out=$(realpath "$1") version=$2 arch=$3 tree=$(realpath "$4")
mgrp=("${@:5}")
[ ${#mgrp[@]} -gt 0 ] || mgrp=("$tree/mgrp")
cd "$(dirname "$0")/.."
# shellcheck source=common.sh
. packaging/common.sh

maintainer=${MGRP_MAINTAINER:-$(git log -1 --format='The MgrPlatform authors <%ce>')}
# dpkg and rpm both sort a version with a tilde before the release.
number=${version/-/\~}
declare -A rpm_arch=([amd64]=x86_64 [arm64]=aarch64)

manual() {
  cat packaging/man/mgrp.1
  for verb in dev 'module '{new,check,dev,sdk,pack,show,sign,index} 'mon '{mkfs,run,map,backup,restore,import,export,retire} \
    'mgr run' run guard sidecar snapshot completion; do
    echo ".SS mgrp $verb"
    # shellcheck disable=SC2086 # A verb is one or two words.
    "${mgrp[@]}" $verb --help | sed -E '/^(Description:)?$/d; /--help/d; s/\\/\\e/g; s/-/\\-/g
      s/^([A-Z][a-z]*:)$/.PP\n.B \1/; s/^  (([^ ]| [^ ])+)  +/.TP\n\1\n\\\&/; s/^ +/.br\n\\\&/'
  done
}

# put FILE: writes standard input to FILE.
put() { install -D -m 644 /dev/stdin "$1"; }

# Prints a maintainer script or a spec file with services.sh in it. A package's files are gone when its last script runs.
with_services() { sed -e '/^# @SERVICES@$/{r packaging/systemd/services.sh' -e 'd}' "$1"; }

# The files that are in the same place on Debian and on Enterprise Linux.
stage_common() {
  local root=$work/common
  local share=$root/usr/share
  mkdir -p "$root"/usr/{bin,lib} "$share/doc"
  cp -a "$tree" "$root/usr/lib/mgrp"
  find "$root/usr/lib/mgrp" -name __pycache__ -prune -exec rm -r {} + # The installation compiles the SDK for the host's Python.
  mv "$root/usr/lib/mgrp/doc" "$share/doc/mgrp"
  ln -s ../../share/doc/mgrp "$root/usr/lib/mgrp/doc" # The READMEs of the examples and modules link to it.
  ln -s ../lib/mgrp/mgrp "$root/usr/bin/mgrp"
  install -m 755 packaging/systemd/start-sidecar.sh "$root/usr/lib/mgrp/bin/mgrp-sidecar"
  put "$root/usr/lib/tmpfiles.d/mgrp.conf" < packaging/systemd/tmpfiles.conf
  put "$root/etc/logrotate.d/mgrp" < packaging/systemd/logrotate
  "${mgrp[@]}" completion bash | put "$share/bash-completion/completions/mgrp"
  "${mgrp[@]}" completion fish | put "$share/fish/vendor_completions.d/mgrp.fish"
  manual | gzip -9n | put "$share/man/man1/mgrp.1.gz"
  gzip -9n < packaging/man/mgrp-mgr.8 | put "$share/man/man8/mgrp-mgr.8.gz"
  ln -s mgrp-mgr.8.gz "$share/man/man8/mgrp-mon.8.gz"
}

archive() {
  tar -C "$tree" --sort=name --owner=0 --group=0 --mtime="@$SOURCE_DATE_EPOCH" --transform "s,^\.,mgrp-$version,S" \
    -czf "$out/mgrp-$version-${rid[$arch]}.tar.gz" .
  cp packaging/Containerfile "$out"
}

# deb NAME ARCH ROOT
deb() {
  local docs=$3/usr/share/doc/$1
  put "$docs/copyright" < packaging/debian/copyright
  printf '%s (%s) unstable; urgency=medium\n\n  * Commit %s.\n\n -- %s  %s\n' \
    "$1" "$number" "$(git rev-parse HEAD)" "$maintainer" "$(date -uR -d "@$SOURCE_DATE_EPOCH")" | gzip -9n > "$docs/changelog.gz"
  cp -r "packaging/debian/$1" "$3/DEBIAN"
  for script in "packaging/debian/$1"/{pre,post}*; do with_services "$script" > "$3/DEBIAN/${script##*/}"; done
  sed -i "s/@GLIBC@/$glibc/" "$3/DEBIAN/control"
  chmod -R u=rwX,go=rX "$3"
  printf 'Version: %s\nArchitecture: %s\nMaintainer: %s\nInstalled-Size: %s\n' \
    "$number" "$2" "$maintainer" "$(du -sk "$3" | cut -f 1)" >> "$3/DEBIAN/control"
  (cd "$3" && find . -type f ! -path './DEBIAN/*' ! -path './etc/*' -printf '%P\0' | sort -z | xargs -0 md5sum > DEBIAN/md5sums)
  quietly dpkg-deb --root-owner-group -Zxz -z2 --build "$3" "$out/$1_${number}_$2.deb"
}

debs() {
  local root=$work/deb diversion=$work/diversion
  cp -al "$work/common" "$root"
  install -D -m 644 -t "$root/lib/systemd/system" packaging/systemd/*.service
  put "$root/lib/systemd/system/mgrp-sidecar@.service.d/credentials.conf" < packaging/systemd/sidecar-credentials.conf
  put "$root/usr/lib/sysusers.d/mgrp.conf" < packaging/debian/sysusers.conf
  put "$root/usr/share/lintian/overrides/mgrp" < packaging/debian/lintian-overrides
  "${mgrp[@]}" completion zsh | put "$root/usr/share/zsh/vendor-completions/_mgrp"
  deb mgrp "$arch" "$root"

  mkdir -p "$diversion/usr/bin"
  ln -s ../lib/mgrp/mgrp "$diversion/usr/bin/ceph-mgr"
  put "$diversion/lib/systemd/system/ceph-mgr@.service.d/mgrp.conf" < packaging/systemd/ceph-mgr.conf
  deb mgrp-as-ceph-mgr all "$diversion"
}

rpms() {
  local root=$work/rpm top=$work/rpmbuild
  cp -al "$work/common" "$root"
  install -D -m 644 -t "$root/usr/lib/systemd/system" packaging/systemd/*.service
  for daemon in "$root"/usr/lib/mgrp/bin/ceph-{mgr,mon}; do
    rm "$daemon"
    install -m 755 packaging/rpm/start-daemon.sh "$daemon"
  done
  put "$root/usr/lib/sysusers.d/mgrp.conf" < packaging/rpm/sysusers.conf
  "${mgrp[@]}" completion zsh | put "$root/usr/share/zsh/site-functions/_mgrp"
  cat packaging/systemd/ceph-mgr.conf packaging/rpm/exec-start.conf | put "$root/usr/lib/systemd/system/ceph-mgr@.service.d/mgrp.conf"
  mkdir -p "$root/usr/share/licenses/mgrp"
  ln -s ../../../lib/mgrp/{LICENSE,NOTICE} "$root/usr/share/licenses/mgrp"
  put "$root/usr/share/licenses/mgrp-as-ceph-mgr/LICENSE" < LICENSE
  with_services packaging/rpm/mgrp.spec | put "$top/mgrp.spec"
  quietly rpmbuild -bb --target "${rpm_arch[$arch]}-linux" --define "_topdir $top" --define "_dbpath $top/db" --define "staged $root" \
    --define "mgrp_version $number" --define "glibc $glibc" --define "packager $maintainer" "$top/mgrp.spec"
  cp "$top"/RPMS/*/*.rpm "$out"
}

[ -n "${rid[$arch]:-}" ] || stop "there is no architecture '$arch'; use amd64 or arm64"
symbols=$(packaging/check_symbols.py "$tree")
echo "$symbols"
glibc=${symbols##* }
say "the archive for $arch"
archive
stage_common
say "the Debian packages for $arch"
debs
if command -v rpmbuild > /dev/null; then
  say "the RPMs for $arch"
  rpms
else
  say "no RPMs: rpmbuild is not installed (Debian package rpm)"
fi
