#!/bin/bash
# check-module-versions.sh COMMIT: fails if a bundled module or an example changed since that release, but has no higher version.
# They are also released as packages, and a cluster refuses a changed package with a version that it already has.
set -euo pipefail
cd "$(dirname "$0")/.."
release=$(git rev-parse --verify "${1:?usage: check-module-versions.sh COMMIT}^{commit}")

status=0
for manifest in plugins/*/plugin.json plugin-sdk/examples/*/plugin.json; do
  folder=${manifest%/*}
  git cat-file -e "$release:$manifest" 2> /dev/null || continue
  released=$(git show "$release:$manifest" | jq -r .version)
  sources=("$folder")
  # A .NET module's assembly records the version of the SDK.
  [ "$(jq -r .language "$manifest")" != dotnet ] || sources+=(Directory.Build.props)
  current=$(jq -r '.version // 0' "$manifest")
  # With a tilde, a pre-release sorts before its release.
  if ! printf '%s\n' "${released/-/\~}" "${current/-/\~}" | sort --version-sort --check=quiet; then
    echo "$folder has version $current, but $1 already had $released" >&2
    status=1
  elif [ "$released" = "$current" ] && ! git diff --quiet "$release" -- "${sources[@]}"; then
    echo "the package of $folder has changed since $1, but still has version $released" >&2
    status=1
  fi
done
exit "$status"
