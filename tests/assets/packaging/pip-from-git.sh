#!/bin/bash
# pip-from-git.sh: pip installs the Python SDK of this checkout's last commit from a git URL. The build tools are Debian's wheels.
# It exits with 77 and prints the reason if it cannot run here.
# shellcheck source=steps.sh
. "$(dirname "$0")/steps.sh"
repository=$(realpath "$(dirname "$0")/../../..")
export PIP_NO_INDEX=1 PIP_NO_CACHE_DIR=1 PIP_FIND_LINKS=/usr/share/python-wheels
for name in pip setuptools wheel; do
  compgen -G "$PIP_FIND_LINKS/$name-*.whl" > /dev/null || { echo "python3-$name-whl is not installed"; exit 77; }
done
/usr/bin/python3 -c 'import ensurepip' 2> /dev/null || { echo "python3-venv is not installed"; exit 77; }
cd "$(mktemp -d)"
trap 'rm -rf "$PWD"' EXIT

/usr/bin/python3 -m venv venv
venv/bin/pip install "git+file://$repository@$(git -C "$repository" rev-parse HEAD)#subdirectory=plugin-sdk/python"
says "Version: $(venv/bin/python -c 'import mgrp_runtime; print(mgrp_runtime.VERSION)')" venv/bin/pip show mgrp-sdk
ls venv/lib/python3*/site-packages/mgr_module/py.typed

cat > module.py << 'END'
from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule


class Module(MgrModule):
    @CLIReadCommand("hello")
    def hello(self) -> HandleCommandResult:
        return HandleCommandResult(stdout="it works")
END
says '^it works$' venv/bin/python -c 'import mgrp, mgrp_cluster, module; print(module.Module.hello(None).stdout)'
