"""The steps that build the packages, check them and upgrade to them. The gate and the campaign share these."""
from pathlib import Path

from . import checkout
from .context import Context
from .needs import TOOLS
from .step import Step, Uses

RELEASES = checkout.releases()
*OLDER, NEWEST = RELEASES
# The manager's upgrade test uses secrets, which these lack.
ONLY_MONITOR_UPGRADES = ('0.1.0', '0.2.0')
# The last release that stored a self-signed certificate, and ran modules without a sandbox by default.
BEFORE_SAFE_DEFAULTS = '0.10.0'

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


def upgrades(context: Context, unpack: Step) -> list[Step]:
    """Only daemons of the newest release run next to this build. Those of an older release are all stopped first."""
    def step(version: str, name: str, needs: list[str], script: str, *arguments: Path) -> Step:
        command = [f'tests/assets/{script}', *map(str, arguments)]
        return Step(f'upgrade/{version}/{name}', command, 20, needs, [unpack, build_release(version)])

    new = context.mgrp
    steps = []
    for version in OLDER:
        steps.append(step(version, 'monitors', ['ceph16'], 'monitors/old-stores.sh', new, mgrp_of(version)))
        if version not in ONLY_MONITOR_UPGRADES:
            steps.append(step(version, 'managers', ['jq'], 'manager/old-records.sh', mgrp_of(version), new))
    steps.append(step(BEFORE_SAFE_DEFAULTS, 'defaults', ['ceph16', 'curl', 'jq'], 'manager/safe-defaults-upgrade.sh', new,
                      mgrp_of(BEFORE_SAFE_DEFAULTS)))
    for version in (BEFORE_SAFE_DEFAULTS, NEWEST):
        steps.append(step(version, 'certificate', ['ceph16', 'curl', 'haproxy', 'jq'], 'manager/one-address.sh', new, mgrp_of(version)))
    return [
        *steps,
        step(NEWEST, 'rolling', ['ceph16'], 'monitors/rolling.sh', new, mgrp_of(NEWEST)),
        step(NEWEST, 'managers', ['curl', 'jq'], 'manager/mixed-versions.sh', mgrp_of(NEWEST), new),
        step(NEWEST, 'sdk', ['dotnet', 'jq'], 'manager/newer-sdk.sh', mgrp_of(NEWEST), new),
    ]
