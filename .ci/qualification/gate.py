"""The steps that a release must pass. They have fixed seeds, and none judges a rate or a speed."""
from dataclasses import replace

from . import dotnet_steps, matrix_steps, package_steps
from .context import Context
from .step import Group, Row, Selection, Step, Uses

SEED = 1
FAULT_SECONDS = 180

# The full-tier classes that the gate adds to the CI tier, by project.
CLASSES = {
    'Interop': ['Packaging', 'Monitors/MigrationTests', 'Manager/PackagedCephModulesTests'],
    'Simulation': ['ProgressTests', 'SeedTests'],
}
# The projects that have tests with the trait tier=gate. Those of Cli build modules, which needs NuGet.
GATE_TIER = {
    'Cli': Uses.NETWORK, 'Commands': Uses.LOOPBACK, 'Conformance': Uses.LOOPBACK, 'Interop': Uses.LOOPBACK, 'Modules': Uses.LOOPBACK,
}
LEAVE_FULL_TIER = ['env', *(f'--unset={name}' for name in ('MGRP_CHECK_TYPES', 'MGRP_SEED', 'MGRP_CHAOS_SEED', 'MGRP_FUZZ_SEED')),
                   'MGRP_TESTS=ci']


def rows(context: Context) -> list[Row]:
    unpack = package_steps.unpack(context, is_release=True)
    return [
        Step('module-versions', ['packaging/check-module-versions.sh', package_steps.RELEASES[package_steps.NEWEST]], 5, ['jq'],
             is_early=True),
        *package_steps.build_and_check(context, unpack),
        ci_tier(context, unpack),
        *(gate_tier(context, project, unpack) for project in GATE_TIER),
        native_stress(context, unpack),
        stored_data(unpack),
        Step('generated-clients', ['tests/assets/openapi/types.sh', context.mgrp], 20, ['dotnet', 'node', 'curl'], [unpack],
             uses=Uses.NETWORK),
        *(classes(context, project, unpack) for project in CLASSES),
        *matrix_steps.rows(context, unpack),
        *upgrades(context, unpack),
        *faults(context, unpack),
        large_cluster('large-cluster', unpack, release=20, osds=700, pgs=16384, callers=320, minutes=40),
        *(packaged_modules(unpack, release) for release in (16, 20)),
    ]


def large_cluster(name: str, unpack: Step, *, release: int, osds: int, pgs: int, callers: int, minutes: int) -> Step:
    """It runs alone, because it reports CPU time and memory, and keeps both CPUs busy."""
    command = ['tests/thrasher/large-cluster', *f'--release {release} --osds {osds} --pgs {pgs} --callers {callers}'.split()]
    return Step(name, command, minutes, needs_of_modules(release), [unpack], uses=Uses.MACHINE)


def packaged_modules(unpack: Step, release: int) -> Step:
    command = ['tests/thrasher/packaged-modules', '--release', str(release)]
    return Step(f'packaged-modules/{release}', command, 20, needs_of_modules(release), [unpack])


def needs_of_modules(release: int) -> list[str]:
    return ['ceph16', 'ceph20', 'dashboard20'] if release == 20 else ['ceph16']


def ci_tier(context: Context, unpack: Step) -> Step:
    """This includes lint, the stored samples of every format, and the replay of the newest release."""
    command = [*LEAVE_FULL_TIER, f'MGRP_PACKAGED={context.mgrp}', '.ci/run']
    return Step('ci', command, 60, ['dotnet', 'node', 'ci', 'ceph20'], [unpack], uses=Uses.MACHINE, is_early=True)


def gate_tier(context: Context, project: str, unpack: Step) -> Step:
    command = [*LEAVE_FULL_TIER, *dotnet_steps.command_of(context, f'MgrPlatform.{project}.Tests'), '--filter', 'tier=gate&matrix!=full']
    return Step(f'gate-tier/{project}', command, dotnet_steps.MINUTES, dotnet_steps.NEEDS, [unpack, dotnet_steps.BUILD],
                is_dotnet_test=True, uses=GATE_TIER[project])


def native_stress(context: Context, unpack: Step) -> Step:
    """It runs alone, because its threads must run at the same time to suspend each other."""
    return Step('native-stress', ['tests/assets/stress/stress.py', context.mgrp], 15, ['strace'], [unpack], uses=Uses.MACHINE)


def stored_data(unpack: Step) -> Step:
    """CI opens only the data of the newest release."""
    command = ['.ci/suite', 'python', '.ci/releases/tests', '--class', 'test_stored_data.StoredDataTests']
    return Step('stored-data', command, 20, ['dotnet', 'node', 'curl', 'jq'], [unpack], uses=Uses.NETWORK)


def classes(context: Context, project: str, unpack: Step) -> Group:
    group = dotnet_steps.group(context, f'MgrPlatform.{project}.Tests', unpack)
    selection = Selection([f'{group.name}/{name}' for name in CLASSES[project]])
    return replace(group, expand=lambda: list(filter(selection.includes, group.expand())))


def upgrades(context: Context, unpack: Step) -> list[Step]:
    """Opens the data of every release. A managers' step also opens the monitor's store, so an older release needs only one step."""
    covered = {f'upgrade/{version}/monitors' for version in package_steps.OLDER if version not in package_steps.ONLY_MONITOR_UPGRADES}
    return [step for step in package_steps.upgrades(context, unpack) if step.name not in covered]


def faults(context: Context, unpack: Step) -> list[Step]:
    def step(name: str, needs: list[str], program: str, *arguments: object) -> Step:
        return Step(f'faults/{name}', [f'tests/thrasher/{program}', *map(str, arguments)], 20, ['ceph16', *needs], [unpack])

    generated = ['thrash', '--daemons', 'mgrp', '--seed', str(context.seed), '--seconds', str(FAULT_SECONDS)]
    replay = ['thrash', '--daemons', 'mgrp', '--replay']
    transitions = ['transitions', '--seed', str(context.seed), '--transitions', '50']
    streams = ['streams', '--seed', str(context.seed), '--gib', '4', '--kills', '200', '--reloads', '50']
    return [
        step('osds/16', [], *generated),
        step('osds/20', ['ceph20', 'ceph-test'], *generated, '--release', 20),
        step('services', ['cc', 'ip'], *generated, '--services'),
        step('damaged-copy', [], 'damaged-copy'),
        step('cut-link', ['cc', 'ip'], *replay, 'tests/thrasher/histories/cut-link.txt', '--services'),
        step('trimmed-split', [], *replay, 'tests/thrasher/histories/split-in-trimmed-maps.txt', '--hosts', 2, 1, 1),
        # Some processes of modules have the lowest CPU priority. Next to other steps, they would look like leftovers.
        replace(step('modules/manager', ['dotnet', 'node'], *transitions), uses=Uses.MACHINE),
        replace(step('modules/sidecar', ['dotnet', 'node'], *transitions, '--host', 'sidecar'), uses=Uses.MACHINE),
        replace(step('ports/manager', ['dotnet', 'node'], 'reloads', '--count', 3), uses=Uses.MACHINE),
        replace(step('ports/sidecar', ['dotnet', 'node'], 'reloads', '--host', 'sidecar', '--count', 3), uses=Uses.MACHINE),
        replace(step('streams', ['dotnet', 'node', 'curl'], *streams), uses=Uses.MACHINE, minutes=45),
        replace(step('applications', ['dotnet', 'node', 'curl', 'python-frameworks'], 'applications'), uses=Uses.MACHINE, minutes=30),
    ]
