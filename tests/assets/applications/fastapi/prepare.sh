#!/bin/bash
# prepare.sh DIR: puts the module, its libraries and serve.sh into DIR.
set -euo pipefail
here=$(dirname "$0")
exec "$here/../prepare-python.sh" "$here" "$1" annotated_doc annotated_types anyio fastapi idna pydantic pydantic_core python_multipart \
  starlette typing_extensions typing_inspection
