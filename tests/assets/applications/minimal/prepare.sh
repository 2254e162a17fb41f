#!/bin/bash
# prepare.sh DIR: puts the built module and serve.sh into DIR.
here=$(dirname "$0")
exec "$here/../prepare-dotnet.sh" "$here" "$1"
