#!/bin/bash
# notices.sh PACKAGES: the checksums match, and each package's NOTICE covers the third-party software that its files reveal.
# The checksums include the index, and each module in it has the project's license. A package for NuGet, npm or pip has a README.
# shellcheck source=steps.sh
. "$(dirname "$0")/steps.sh"
packages=$(realpath "$1")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
shopt -s nullglob

unpack() {
  case $1 in
    *.deb) dpkg-deb --extract "$1" . ;;
    *.rpm) rpm2archive --nocompression - < "$1" | tar -x ;;
    *.nupkg | *.whl) python3 -m zipfile --extract "$1" . ;;
    *) tar -xf "$1" ;;
  esac
}

contains() { [ -n "$(find . -name "$1" -print -quit)" ]; }

# Prints a pattern for the heading of each component. It reads the built files, whereas the generator reads the results of the restore.
components() {
  find . -name '*.deps.json' ! -path '*/runtime/shared/*' -exec jq -r '
    .libraries as $libraries | .targets[] | to_entries[] | select($libraries[.key].type == "package" and .value.runtime)
    | .key | sub("/"; " ")' {} +
  # A single-file executable embeds its deps.json. These are the packages that have an assembly.
  find . -name mgrp-host -exec grep -aPzo '"\K[\w.]+/[\d.]+(?=": \{\s+("dependencies": \{[^}]*\},\s+)?"runtime": \{\s+"lib/)' {} + |
    tr '/\0' ' \n'
  find . -path '*/runtime/shared/*/*' -prune -printf '%p\n' | sed -E 's,.*/(.*)/(.*),\1.Runtime.linux-(x64|arm64) \2,'
  find . \( -name node_modules -o -name site-packages \) -exec ls {} \;
  if contains mgrp-native; then echo 'Microsoft.NETCore.App.Runtime.NativeAOT.[^ ]+'; fi
  if contains mgrp-shared; then echo 'Microsoft.NETCore.App.Host.[^ ]+'; fi
  if contains libe_sqlite3.so; then echo '(libsqlite|SQLite)'; fi
  if contains console.js; then printf '%s\n' preact uplot; fi
  if contains babel-parser.js; then echo @babel/parser; fi
}

check() {
  local notice component
  notice=$(find . -type f -name NOTICE)
  components | sort -u > "$work/components"
  step "${1##*/}: $(wc -l < "$work/components") components"
  if [ ! -s "$work/components" ]; then
    [[ $1 = *.mgrp ]] || says 'no third-party software' cat "$notice"
    return
  fi
  while read -r component; do
    says 'Permission is hereby granted|Redistribution and use|Apache License|disclaims copyright|Public Domain' \
      grep -E -A 12 "^$component( |\$)" "$notice"
  done < "$work/components"
  fails grep '<year>' "$notice"
}

# A registry shows the README without the repository, so a relative link would be dead.
check_readme() {
  local readme
  case $1 in
    *.nupkg) says '<readme>README.md</readme>' cat ./*.nuspec; readme=README.md ;;
    *.tgz) readme=package/README.md ;;
    *.whl) readme=$(echo ./*.dist-info/METADATA) ;;
    *) return 0 ;;
  esac
  says '## Example.*## Manual' cat "$readme"
  fails grep -P '\]\((?!https://)' "$readme"
}

cd "$packages"
sha256sum --check --ignore-missing SHA256SUMS
for file in index/*; do says index/ grep -Fx "$(sha256sum "$file")" SHA256SUMS; done
for package in *.rpm; do says LICENSE rpm --query --licensefiles --package "$package"; done
# mgrp-as-ceph-mgr has only a link and a systemd drop-in.
for package in "$packages"/{*.tar.gz,mgrp_*.deb,mgrp-[0-9]*.rpm,*.nupkg,*.tgz,*.whl,index/*.mgrp}; do
  mkdir "$work/files"
  cd "$work/files"
  unpack "$package"
  check "$package"
  check_readme "$package"
  [[ $package != *.mgrp ]] || says 'Apache License' find . -maxdepth 2 -name LICENSE -exec cat {} +
  cd "$work"
  rm -rf files
done
