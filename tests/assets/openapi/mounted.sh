#!/bin/bash
# mounted.sh URL NAME:KEY: generates a client from a mounted application's own document, and calls it. It works in the current directory.
set -euo pipefail
assets=$(dirname "$(realpath "$0")")
# shellcheck source=generators.sh
. "$assets/generators.sh"
[ -d node_modules ] || install_typescript_generator
fetch_document "$1" "$2"
call_with_typescript "$assets/mounted.mts"
