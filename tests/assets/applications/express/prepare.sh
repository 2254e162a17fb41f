#!/bin/bash
# Usage: prepare.sh DIR
# Puts the module, its libraries and serve.sh into DIR.
set -euo pipefail
source=$(dirname "$0")
mkdir -p "$1"
cp "$source"/{plugin.json,package.json,serve.sh} "$source"/*.mjs "$1"
cd "$1"
npm install --ignore-scripts --no-audit --no-fund --loglevel=error
