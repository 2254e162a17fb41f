#!/bin/bash
# prepare.sh DIR: puts the module, its libraries and serve.sh into DIR.
set -euo pipefail
here=$(dirname "$0")
exec "$here/../prepare-python.sh" "$here" "$1" blinker click flask itsdangerous jinja2 markupsafe werkzeug
