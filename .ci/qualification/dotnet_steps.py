"""Divides each .NET test project into steps: one for each class with full-tier tests, and one for all other classes."""
import json
import subprocess
from dataclasses import replace

from .context import Context
from .step import Group, Step, Uses

# These projects start neither mgrp nor Ceph, so they do not wait for the packages.
STANDALONE = ('Architecture', 'Consensus', 'Simulation')
NEEDS = ('dotnet', 'node', 'full', 'ceph18', 'ceph20')
MINUTES = 60
# CI runs the analyzers.
BUILD = Step('build/tests', ['dotnet', 'build', '-c', 'Release', '-p:RunAnalyzers=false'], 45, ['dotnet', 'node'],
             is_resumable=False, uses=Uses.BUILD)

# These steps install packages from Debian, NuGet or npm. The first prefix that matches applies.
DOWNLOADING = {
    'tests/Cli/Manual': Uses.NETWORK,
    'tests/Cli/Packages': Uses.NETWORK,
    'tests/Cli/Scaffold': Uses.NETWORK,
    'tests/Integration/Plugins/PackedPluginTests': Uses.NETWORK,
    'tests/Interop/Manager/OperatorSceneTests/Cephadm': Uses.DOWNLOADS,
    'tests/Interop/Manager/OperatorSceneTests/Metrics_are_served_over_TLS': Uses.DOWNLOADS,
    'tests/Interop/Manager/OperatorSceneTests/The_checks_of_the_Ceph_test_suite': Uses.DOWNLOADS,
    'tests/Interop/Manager/OperatorSceneTests/The_modules_shipped_with_Ceph': Uses.NETWORK,
    'tests/Interop/Packaging/DeploymentTests/The_payload_of_the_rpm': Uses.LOOPBACK,
    'tests/Interop/Packaging/DeploymentTests': Uses.DOWNLOADS,
    'tests/Interop/Packaging/InstallationTests/Each_package_works': Uses.NETWORK,
    'tests/Interop/Packaging/PlatformTests': Uses.DOWNLOADS,
}

# Each test of these classes runs a long script, so each method is a step. The values are their additional needs.
BY_METHOD: dict[str, list[str]] = {
    'DeploymentTests': ['rpm', 'kubelet'],
    'InstallationTests': ['lintian'],
    'MigrationTests': [],
    'OperatorSceneTests': [],
    'PlatformTests': ['qemu-arm64'],
}
# suite_steps.py runs the same tests in smaller steps.
SUITE_WRAPPER = 'MgrPlatform.Conformance.Tests.OwnTests'


def rows(context: Context, unpack: Step) -> list[Group]:
    projects = sorted(path.stem for path in context.root.glob('tests/*/*.Tests.csproj'))
    return [group(context, project, unpack) for project in projects]


def program_of(context: Context, project: str) -> str:
    return f'{context.root}/artifacts/bin/{project}/release/{project}'


def command_of(context: Context, project: str) -> list[str]:
    return ['dotnet', 'test', f'{program_of(context, project)}.dll', '--settings', 'tests/tests.runsettings',
            '--results-directory', f'{context.folder}/logs', '--blame-hang-timeout', f'{MINUTES - 5}m', '--blame-hang-dump-type', 'none']


def group(context: Context, project: str, unpack: Step) -> Group:
    name = project.removeprefix('MgrPlatform.').removesuffix('.Tests')
    program = program_of(context, project)
    whole = Step(f'tests/{name}', command_of(context, project), MINUTES, NEEDS, [unpack], is_dotnet_test=True)
    if name in STANDALONE:
        whole = replace(whole, needs=['dotnet'], after=[])

    def list_methods(*filters: str) -> list[str]:
        # `dotnet test` has no list for programs to read. The rows of a theory have their own traits only if they are enumerated.
        listing = [program, '-noColor', '-noLogo', '-preEnumerateTheories', '-list', 'methods/json', *filters]
        return json.loads(subprocess.check_output(listing, env=context.environment(), timeout=600))

    return Group(whole.name, lambda: divide(whole, list_methods(), list_methods('-trait', 'matrix=full')), [BUILD])


def class_of(method: str) -> str:
    return method.rpartition('.')[0]


def divide(whole: Step, methods: list[str], full_tier_methods: list[str]) -> list[Step]:
    def part(name: str, condition: str, needs: list[str]) -> Step:
        name = f'{whole.name}/{name}'
        uses = next((uses for prefix, uses in DOWNLOADING.items() if name.startswith(prefix)), Uses.LOOPBACK)
        return replace(whole, name=name, command=[*whole.command, '--filter', condition], needs=[*whole.needs, *needs], uses=uses)

    separate = sorted(set(map(class_of, full_tier_methods)) - {SUITE_WRAPPER})
    excluded = [*separate, SUITE_WRAPPER]
    steps = []
    if any(class_of(method) not in excluded for method in methods):
        steps.append(part('other', '&'.join(f'FullyQualifiedName!~{name}.' for name in excluded), []))
    for test_class in separate:
        name = test_class.split('.Tests.', 1)[-1].replace('.', '/')
        needs = BY_METHOD.get(test_class.rpartition('.')[2])
        if needs is None:
            steps.append(part(name, f'FullyQualifiedName~{test_class}.', []))
        else:
            own = sorted({method for method in methods if class_of(method) == test_class})
            steps += [part(f'{name}/{method.rpartition(".")[2]}', f'FullyQualifiedName={method}', needs) for method in own]
    return steps
