#!/bin/bash
# authors.sh PACKAGES OUT: with the dotnet tool and each SDK's package, an empty project becomes a module that has a dependency. Their
# packages are left in OUT. It asks the registries of npm and NuGet; the wheels are those of Debian's python3-venv.
. "$(dirname "$0")/steps.sh"
packages=$(realpath "$1") out=$(realpath "$2") linters=$(realpath "$(dirname "$0")/../../../.ci/linters")
work=$(mktemp -d)
trap '[ -z "${dev:-}" ] || dev_down; rm -rf "$work"' EXIT
cd "$work"
export NUGET_PACKAGES=$work/nuget MSBUILDDISABLENODEREUSE=1 PATH=$work/tool:$PATH

step "the dotnet tool"
dotnet tool install mgrp --tool-path tool --source "$packages" --prerelease
has_notices tool/.store/mgrp/*/mgrp/*/NOTICE
dev_up mgrp
says 'fsstatus +python +running.*rest +dotnet +running.*webhook +javascript +running' mgrp ceph module ls
says osd_flaps mgrp ceph module search
dev_down

manifest() {
  mkdir -p "$1"
  echo "{\"name\": \"$1\", \"version\": \"1.0.0\", \"language\": \"$2\"}" > "$1/plugin.json"
}

step "pip"
manifest with_pip python
echo setuptools > with_pip/requirements.txt
cat > with_pip/module.py << 'END'
from mgr_module import CLIReadCommand, HandleCommandResult, MgrModule
from pkg_resources import safe_name  # type: ignore


class Module(MgrModule):
    @CLIReadCommand("with pip")
    def answer(self) -> HandleCommandResult:
        return HandleCommandResult(stdout=safe_name("it works"))
END
export PIP_NO_INDEX=1 PIP_FIND_LINKS=/usr/share/python-wheels
/usr/bin/python3 -m venv venv
venv/bin/pip install "$packages"/*.whl
venv/bin/pip install --target with_pip/site-packages -r with_pip/requirements.txt
says it-works venv/bin/python -c '
from mgrp_cluster import Cluster
with Cluster("with_pip") as cluster:
    print(cluster.ceph("with pip"))'
says 'def \(self: .*str' mypy --python-executable venv/bin/python -c 'import mgr_module; reveal_type(mgr_module.MgrModule.get_store)'

step "npm"
manifest with_npm javascript
cat > with_npm/index.mjs << 'END'
import { defineModule } from 'mgrp';
import ms from 'ms';

export default defineModule({ commands: { 'with npm': { desc: 'Answer', perm: 'r', handler: () => ms(60000) } } });
END
(cd with_npm && npm init -y && npm install ms && npm install --save-dev "$packages"/*.tgz @types/ms @types/node@26)
[ -x "$linters/node_modules/typescript-latest/bin/tsc" ] || npm ci --prefix "$linters" --ignore-scripts
(cd with_npm && "$linters/node_modules/typescript-latest/bin/tsc" --allowJs --checkJs --strict --noEmit --module nodenext \
  --types node index.mjs)

step "NuGet"
dotnet new classlib -o with_nuget
manifest with_nuget dotnet
cat > with_nuget/Class1.cs << 'END'
using MgrPlatform.PluginSdk;

public sealed class Answers : MgrModule
{
    [ModuleCommand("with nuget", Permission = "r", Description = "Answer")]
    public string Answer() => NuGet.Versioning.NuGetVersion.Parse("1.02").ToNormalizedString();
}
END
dotnet add with_nuget package MgrPlatform.PluginSdk --source "$packages" --prerelease
dotnet add with_nuget package NuGet.Versioning --version 8.0.0

step "check and pack"
for module in with_*; do
  says runs mgrp module check "$module"
  mgrp module pack "$module" --out "$out" --python venv/bin/python
done
