#!/bin/bash
# serve.sh PORT: serves the application with uvicorn, which uses uvloop and httptools.
set -euo pipefail
cd "$(dirname "$0")"
exec "$(< server-bin)/python" -B -m uvicorn application:app --host 127.0.0.1 --port "$1" --no-access-log --log-level warning
