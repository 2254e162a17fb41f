#!/bin/bash
# Prints the version of this checkout. It is that of Directory.Build.props when the commit has the tag vVERSION and nothing is changed;
# anything else is a pre-release of it, numbered by commits so that a later one is an upgrade.
# With MGRP_RELEASE=1, a commit gets the final version before it is tagged, so that the packages that were tested can be published.
set -euo pipefail
cd "$(dirname "$0")/.."
next=$(sed -n 's,.*<Version>\(.*\)</Version>.*,\1,p' Directory.Build.props)
tag=$(git tag --points-at HEAD --list 'v[0-9]*')
if [ -n "${MGRP_RELEASE:-}" ]; then
  [ -z "$(git status --porcelain)" ] || { echo "version.sh: a release cannot have uncommitted changes; see 'git status'" >&2; exit 1; }
  released=$(git tag --list "v$next"; grep -s "^$next " .ci/releases/commits.txt || true)
  [ -n "$tag" ] || [ -z "$released" ] || { echo "version.sh: $next is already released; raise the version" >&2; exit 1; }
  tag=${tag:-v$next}
fi
if [ -z "$tag" ] || [ -n "$(git status --porcelain)" ]; then
  echo "$next-dev.$(git rev-list --count HEAD)"
elif [ "$tag" = "v$next" ]; then
  echo "$next"
else
  echo "version.sh: the tag is $tag, and Directory.Build.props says $next; make them agree" >&2
  exit 1
fi
