#!/bin/bash
# Usage: serve.sh PORT
# Runs the application on its usual server.
set -euo pipefail
NODE_ENV=production exec node "$(dirname "$0")/server.mjs" "$1"
