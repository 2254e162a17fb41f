#!/bin/bash
# Builds the console into artifacts/console. MGRP_CONSOLE=required fails where it would be left out.
set -eu
cd "$(dirname "$0")"
# shellcheck source=../../../packaging/npm-packages.sh
. ../../../packaging/npm-packages.sh
install_or_skip 'the web console' node -e 'require("vite"); require("lightningcss")'
[ "${1:-}" != --install ] || exit 0

# MSBuild takes console.js as proof of a complete build, so the directory appears in one step.
node_modules/.bin/vite build --logLevel warn --outDir ../../../artifacts/console.new
rm -f ../../../artifacts/console/console.js
rm -rf ../../../artifacts/console
mv ../../../artifacts/console.new ../../../artifacts/console
