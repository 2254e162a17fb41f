#!/bin/bash
# types.sh MGRP [LANGUAGE...]: serves the same API with common types in each language, and calls it with clients from NSwag, Kiota and
# openapi-typescript.
set -euo pipefail
mgrp=$(realpath "$1")
shift
[ $# -gt 0 ] || set -- dotnet python javascript
assets=$(dirname "$(realpath "$0")")
work=$(mktemp -d)
cluster=
trap '[ -z "$cluster" ] || { kill "$cluster"; wait "$cluster" || true; }; rm -rf "$work"' EXIT
cd "$work"
# shellcheck source=generators.sh
. "$assets/generators.sh"
install_generators

"$mgrp" dev --dir cluster --osds 0 --mgrs 1 < /dev/null > log 2>&1 &
cluster=$!
grep -q '^READY' <(timeout 180 tail --pid "$cluster" -n +1 -F log) || { cat log; exit 1; }
ceph() { "$mgrp" ceph --dir cluster "$@"; }
key=ada:$(ceph auth_key_create ada)
is_served() {
  url=$(ceph mgr services | grep -m 1 -oE 'https://127[0-9.:]+')/api/v2/module/shares/openapi.json &&
    fetch_document "$url" "$key" && grep -qF "\"version\":\"$version\"" openapi.json
}

# Each language is another version of one module, so that the same calls compile with all documents.
major=0
for language in "$@"; do
  echo "$language:"
  version=$((++major)).0.0
  cp -r "$assets/shares/$language" .
  echo "{\"name\": \"shares\", \"version\": \"$version\", \"language\": \"$language\"}" > "$language/plugin.json"
  "$mgrp" module pack "$language" --no-check
  if [ "$major" = 1 ]; then ceph module install -i shares-1.0.0.mgrp; else ceph module upgrade shares -i "shares-$version.mgrp"; fi
  for _ in $(seq 120); do is_served && break; sleep 1; done
  is_served
  call_with_clients "$url" "$key" "$assets/shares/calls" "$language"
done
