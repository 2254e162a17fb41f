#!/bin/bash
# debian-root.sh SUITE ARCH ROOT PACKAGE...: unpacks Debian packages and their dependencies into ROOT, unless it is already complete.
# No package script runs, so ARCH can differ from this machine's.
# shellcheck source=steps.sh
. "$(dirname "$0")/steps.sh"
suite=$1 arch=$2 root=$3
[ ! -e "$root/complete" ] || exit 0
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

step "a Debian root: $suite on $arch"
# shellcheck disable=SC2016
mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Label: Debian' | sort -u | head -n 1)
mkdir -p "$work"/{lists,archives}/partial "$root"
touch "$work/status"
echo "deb [signed-by=/usr/share/keyrings/debian-archive-keyring.gpg] $mirror $suite main" > "$work/sources.list"
apt=(apt-get -qq -o "APT::Architecture=$arch" -o "APT::Architectures=$arch" -o APT::Sandbox::User=root -o Acquire::Languages=none
  -o "Dir::State=$work" -o "Dir::State::status=$work/status" -o "Dir::Cache=$work"
  -o "Dir::Etc::SourceList=$work/sources.list" -o Dir::Etc::SourceParts=-)
"${apt[@]}" update
"${apt[@]}" install --download-only --no-install-recommends bash dash coreutils grep sed libstdc++6 python3 "${@:4}"
for package in "$work"/archives/*.deb; do dpkg-deb -x "$package" "$root"; done

mkdir -p "$root"/{dev,proc,sys,tmp,home/user}
chmod 1777 "$root/tmp"
chown 1000:1000 "$root/home/user"
printf '%s\n' 'root:x:0:0::/:/bin/bash' 'user:x:1000:1000::/home/user:/bin/bash' > "$root/etc/passwd"
echo '127.0.0.1 localhost' > "$root/etc/hosts"
touch "$root/complete"
