#!/bin/bash
# prepare-dotnet.sh SOURCE DIR: builds a C# application twice: as a module into DIR, and as a program for Kestrel into DIR/server.
set -euo pipefail
source=$1
target=$(realpath -m "$2")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
export DOTNET_CLI_TELEMETRY_OPTOUT=1 DOTNET_NOLOGO=1

# Outside the repository, so that its build settings do not apply.
cp -r "$source" "$work/module"
cp -r "$source" "$work/server"
"${MGRP:-mgrp}" module sdk "$work/module" > /dev/null
MGRP_SDK=$work/module/.sdk dotnet publish "$work/module" -v q -o "$target"
dotnet publish "$work/server" -v q -p:OutputType=Exe -o "$target/server"
cp "$source/plugin.json" "$source/serve.sh" "$target"
