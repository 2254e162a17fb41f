#!/bin/bash
# Generates the third-party notices for parts of build.sh. It restores packages and bundles JavaScript, but compiles no C#.
#
#   packaging/notices/generate.sh OUT PART...
#
# It writes OUT/KIND/NOTICE, where KIND is amd64, arm64, tool, npm, sdk or modules/NAME.
set -euo pipefail
[ $# -ge 2 ] || { sed -n '2,6s/^# \?//p' "$0"; exit 2; }
out=$(realpath -m "$1")
shift
cd "$(dirname "$0")/../.."
# shellcheck source=../common.sh
. packaging/common.sh
parser=plugin-sdk/javascript/vendor/LICENSES.txt
console=artifacts/console/licenses.md

# notice KIND [OPTION...]
notice() { packaging/notices/notice.py "$out/$1/NOTICE" "${@:2}"; }

# restore SET PROJECT [OPTION...]: afterwards, $work/SET/obj has a directory for the project and for each one that it references.
restore() { quietly dotnet restore "${@:2}" -p:Configuration=Release -p:ArtifactsPath="$work/$1" --disable-build-servers; }

# The archives and the tool both contain the portable projects and the index of modules.
portable() {
  [ ! -d "$work/portable" ] || return 0
  local project name bundles
  MGRP_CONSOLE=required quietly plugins/rest/frontend/build.sh
  restore portable src/MgrPlatform.Cli
  for project in plugin-sdk/examples/*/*.csproj; do restore portable "$project" -p:MgrpSdk="$PWD/plugin-sdk/dotnet"; done
  restore host packaging/notices/AppHost.proj

  for project in {plugins,plugin-sdk/examples}/*/*.csproj; do
    name=$(basename "$project" .csproj) bundles=()
    [ "$name" != rest ] || bundles=("$console")
    # A module without third-party code gets no file. Its package must stay the same as long as its version does.
    notice "modules/$name" --skip-empty --nuget "$work/portable/obj/$name/project.assets.json" --bundle "${bundles[@]}"
  done
}

machine() {
  local project sqlite=() sets=("$work/portable" "$work/$1")
  portable
  for project in src/MgrPlatform.*.Native; do restore "$1" "$project" -p:RuntimeIdentifier="${rid[$1]}"; done
  # The application host of another architecture is already among the restored packages.
  [ "$1" != "$(dpkg --print-architecture)" ] || sets+=("$work/host")
  [ ! -d "$(sysroot "$1")" ] || sqlite=(--conda "$(sysroot "$1")/libsqlite.json" --without SQLite)
  local assets
  mapfile -t assets < <(find "${sets[@]}" -name project.assets.json)
  notice "$1" --nuget "${assets[@]}" --bundle "$parser" "$console" "${sqlite[@]}"
}

tool() {
  portable
  notice tool --nuget "$work"/{portable,host}/obj/*/project.assets.json --bundle "$parser" "$console"
}

sdks() {
  notice npm --bundle "$parser"
  # NuGet and pip install a library's dependencies as separate packages.
  notice sdk
}

quietly npm ci --prefix packaging/notices --ignore-scripts --no-audit --no-fund
quietly plugin-sdk/javascript/vendor/build.sh
for_each_part "$@"
