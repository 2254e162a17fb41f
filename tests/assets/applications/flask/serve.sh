#!/bin/bash
# serve.sh PORT: serves the application with gunicorn. Its one worker is a child process.
set -euo pipefail
cd "$(dirname "$0")"
exec "$(< server-bin)/python" -B -m gunicorn application:app --bind "127.0.0.1:$1" --threads 8 --no-control-socket --log-level warning
