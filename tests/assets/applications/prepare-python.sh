#!/bin/bash
# prepare-python.sh SOURCE DIR LIBRARY...: copies a module to DIR, with these libraries from conda-forge in its site-packages.
# The file DIR/server-bin names the directory that has the usual servers.
set -euo pipefail
source=$1 target=$2
shift 2
ci=$(dirname "$0")/../../../.ci
"$ci/install" python-frameworks >&2
prefix=$(PYTHONPATH=$ci python3 -B -c "from qualification.needs import conda_prefix; print(conda_prefix('python-frameworks'))")
libraries=$("$prefix/bin/python" -c "import sysconfig; print(sysconfig.get_path('purelib'))")

mkdir -p "$target/site-packages"
cp "$source"/{application.py,module.py,plugin.json,serve.sh} "$target"
echo "$prefix/bin" > "$target/server-bin"
shopt -s nocaseglob extglob
for library; do
  cp -rL "$libraries/$library"?(.py|-[0-9]*.dist-info) "$target/site-packages"
done
