#!/bin/sh
# Regenerates the pages in this directory from the code, the SDKs, the command tables and the manifest schema.
set -eu
cd "$(dirname "$0")/../.."
python3 -B plugin-sdk/reference/sdk_pages.py
python3 -B plugin-sdk/reference/module_pages.py
MGRP_WRITE_REFERENCE=1 dotnet test tests/MgrPlatform.Cli.Tests -p:RunAnalyzers=false --filter ReferencePageTests
