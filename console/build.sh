#!/bin/bash
# Builds the console into artifacts/console. MGRP_CONSOLE=required fails where it would be left out.
set -eu
cd "$(dirname "$0")"
if ! { command -v npm && node -e 'process.exit(process.features.require_module ? 0 : 1)'; } > /dev/null 2>&1; then
  echo "Skipping the console: building it requires npm and Node.js 20.19 or later."
  [ "${MGRP_CONSOLE:-}" != required ]
  exit
fi
exec 9< package.json
flock 9 # Two projects may ask at once.
[ node_modules/.package-lock.json -nt package-lock.json ] || npm ci --ignore-scripts --no-audit --no-fund
[ "${1:-}" = --install ] || node_modules/.bin/vite build --logLevel warn
