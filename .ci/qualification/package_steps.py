"""The steps that build the packages, check them and upgrade to them. The gate and the campaign share these."""
from pathlib import Path
from typing import Iterable

from . import checkout
from .context import Context
from .needs import TOOLS
from .step import Step, Uses

RELEASES = checkout.releases()
# The manager's upgrade test uses secrets, which these lack.
ONLY_MONITOR_UPGRADES = ('0.1.0', '0.2.0')
# From this release, a manager that cannot use a package yields to a standby.
FIRST_THAT_YIELDS = [0, 8, 0]

SEQUENCES = 200

UNPACK = '''
cd "$1"
sha256sum --check --strict SHA256SUMS
if find . ! -type d ! -path ./SHA256SUMS | cut -c 3- | grep -Fxv -f <(sed -E 's/^[0-9a-f]+ [ *]//' SHA256SUMS); then
  echo "SHA256SUMS does not list the files above; remove them from $1"
  exit 1
fi
rm -rf "$2"
mkdir "$2"
tar -xf mgrp-*-linux-x64.tar.gz -C "$2" --strip-components=1
test -x "$2/mgrp-native"
cd -
commit=$(git rev-parse HEAD | cut -c -12)
built=$("$2/mgrp" --version)
[[ $built == *" ($commit)" ]] || { echo "the packages are $built, but this checkout is at $commit; build them here"; exit 1; }
if [ "$MGRP_RELEASE" ]; then
  wanted="mgrp $(packaging/version.sh) ($commit)"
  [ "$built" = "$wanted" ] || { echo "the packages are not $wanted; build them here with MGRP_RELEASE=1"; exit 1; }
fi
'''


def unpack(context: Context, is_release: bool) -> Step:
    """The packages must come from this commit. For a release, they must also have the final version."""
    env = ['env', f'MGRP_RELEASE={"1" if is_release else ""}']
    build = Step('packages/build', [*env, 'packaging/build.sh', context.packages, 'amd64', 'arm64', 'tool', 'sdks'], 120,
                 ['dotnet', 'node', 'packaging'], uses=Uses.BUILD)
    return Step('packages/unpack', [*env, 'bash', '-exc', UNPACK, '-', context.packages, context.mgrp.parent], 5,
                after=[] if context.prebuilt_packages else [build], is_resumable=False)


def build_and_check(context: Context, unpack: Step) -> list[Step]:
    return [
        *unpack.after,
        unpack,
        Step('packages/symbols', ['packaging/check_symbols.py', context.mgrp.parent, '2.28'], 5, ['cc'], [unpack]),
        Step('packages/smoke', ['tests/assets/packaging/published.sh', context.mgrp], 15, ['dotnet', 'node'], [unpack]),
    ]


def mgrp_of(version: str) -> Path:
    return TOOLS / f'mgrp-{RELEASES[version]}/mgrp'


def build_release(version: str) -> Step:
    return Step(f'build/{version}', ['.ci/build-commit', RELEASES[version], mgrp_of(version).parent], 30, ['dotnet', 'node'],
                is_resumable=False, uses=Uses.BUILD)


def sequences(context: Context, unpack: Step) -> Step:
    """Compares the package commands with those of the releases that .ci/sequences knows."""
    versions = ('0.8.0', '0.9.0')
    releases = [f'--release={version}={mgrp_of(version)}' for version in versions]
    command = ['.ci/sequences', str(context.mgrp), f'--seeds={context.seed}-{context.seed + SEQUENCES - 1}', *releases]
    return Step('sequences', command, 60, after=[unpack, *map(build_release, versions)])


def upgrades(context: Context, unpack: Step, versions: Iterable[str]) -> list[Step]:
    steps = []
    for version in versions:
        old, build = mgrp_of(version), build_release(version)
        steps.append(Step(f'upgrade/{version}/monitors', ['tests/assets/monitors/rolling.sh', context.mgrp, old], 20,
                          ['ceph16'], [unpack, build]))
        if version not in ONLY_MONITOR_UPGRADES:
            steps.append(Step(f'upgrade/{version}/managers', ['tests/assets/manager/mixed-versions.sh', old, context.mgrp], 20,
                              ['jq'], [unpack, build]))
        if [int(number) for number in version.split('.')] >= FIRST_THAT_YIELDS:
            steps.append(Step(f'upgrade/{version}/sdk', ['tests/assets/manager/newer-sdk.sh', old, context.mgrp], 20,
                              ['dotnet', 'jq'], [unpack, build]))
    return steps
