"""The long and random steps, in the order in which one job runs them."""
from . import dotnet_steps, gate, package_steps, suite_steps
from .context import Context
from .needs import CEPH18, CEPH20, TOOLS
from .step import Row, Step, Uses

THRASH_SECONDS = 1200
COMPARE_SECONDS = 1800
OUTAGE_SECONDS = 600
VERDICT_COMMANDS = 100
MINUTES_PER_CEPH_RELEASE = 20
LEAK_MINUTES = 60
LEAK_FAILOVERS = 50


def rows(context: Context) -> list[Row]:
    unpack = package_steps.unpack(context, is_release=False)
    return [
        *package_steps.build_and_check(context, unpack),
        *dotnet_steps.rows(context, unpack),
        *suite_steps.rows(context, unpack),
        *package_steps.upgrades(context, unpack),
        *scripts(context, unpack),
        *thrashers(context, unpack),
        *verdicts(context, unpack),
        *incidents(context, unpack),
        *transitions(context, unpack),
        *(gate.large_cluster(f'large-cluster/{release}', unpack, release=release, osds=2000, pgs=65536, callers=500, minutes=90)
          for release in (16, 20)),
    ]


def scripts(context: Context, unpack: Step) -> list[Step]:
    def script(name: str, path: str, minutes: int, needs: list[str], *arguments: object, uses: Uses = Uses.LOOPBACK) -> Step:
        return Step(f'scripts/{name}', [f'tests/assets/{path}', context.mgrp, *map(str, arguments)], minutes, needs, [unpack], uses=uses)

    monitoring = TOOLS / 'monitoring'
    return [
        script('dev-starts', 'dev/starts.sh', 60, [], uses=Uses.MACHINE),
        script('large-store', 'manager/large-store.sh', 20, []),
        *(script(f'many-modules/{host}', 'manager/many_modules.py', 30, [], host, uses=Uses.MACHINE) for host in ('manager', 'sidecar')),
        *(script(f'many-jobs/{cause}', 'manager/many_jobs.py', 20, [], cause, uses=Uses.MACHINE) for cause in ('time', 'slot')),
        script('openapi', 'manager/openapi.sh', 15, ['dotnet', 'node'], uses=Uses.NETWORK),
        script('dotnet-application', 'manager/application.sh', 15, ['dotnet'], uses=Uses.NETWORK),
        script('nuget-packages', 'manager/nuget-packages.sh', 15, ['dotnet'], uses=Uses.NETWORK),
        script('alerts', 'manager/alerts.sh', 30, ['ceph16', 'prometheus'], monitoring / 'etc/prometheus/ceph/ceph_default_alerts.yml'),
        script('dashboards', 'manager/expressions.sh', 30, ['ceph16', 'prometheus'], monitoring),
        script('storage-outage', 'manager/storage-outage.sh', 25, ['ceph16', 'ceph20', 'dotnet'], OUTAGE_SECONDS, CEPH20),
        script('busy-cpu', 'monitors/patience.sh', 15, ['ceph16'], uses=Uses.MACHINE),
        script('kernel/v1', 'monitors/kernel.sh', 30, ['ceph16', 'kernel'], TOOLS / 'kernel'),
        script('kernel/secure', 'monitors/kernel.sh', 30, ['ceph16', 'kernel'], TOOLS / 'kernel', 'ms_mode=secure'),
        script('leaks', 'manager/leaks.sh', 90, ['ceph16', 'dotnet', 'node'], LEAK_MINUTES, LEAK_FAILOVERS),
        script('workloads', 'monitors/life.sh', 120, ['ceph16', 'ceph18', 'ceph20', 'radosgw', 'dotnet', 'node'],
               MINUTES_PER_CEPH_RELEASE, CEPH18, CEPH20),
    ]


def thrashers(context: Context, unpack: Step) -> list[Step]:
    command = ['tests/thrasher/thrash', '--daemons', 'mgrp', '--seed', str(context.seed), '--seconds', str(THRASH_SECONDS)]
    compare = ['tests/thrasher/thrash', '--services', '--daemons', 'both', '--seed', str(context.seed), '--seconds', str(COMPARE_SECONDS)]
    return [
        Step('thrasher/16', [*command, '--release', '16'], 60, ['ceph16'], [unpack]),
        Step('thrasher/20', [*command, '--release', '20'], 60, ['ceph16', 'ceph20', 'ceph-test'], [unpack]),
        Step('thrasher/services/16', [*compare, '--release', '16'], 100, ['ceph16', 'cc', 'ip'], [unpack]),
        Step('thrasher/services/20', [*compare, '--release', '20'], 100, ['ceph16', 'ceph20', 'cc', 'ip'], [unpack]),
        *(Step(f'thrasher/disk-stalls/{profile}', ['tests/thrasher/disk-stalls', '--profile', profile], 10, ['ceph16', 'cc'], [unpack])
          for profile in ('all-disks', 'leader-8s')),
        Step('thrasher/catch-up', ['tests/thrasher/catch-up', '--megabytes', '1000'], 30, ['ceph16'], [unpack]),
    ]


def verdicts(context: Context, unpack: Step) -> list[Step]:
    command = ['tests/thrasher/verdicts', '--seed', str(context.seed), '--commands', str(VERDICT_COMMANDS)]
    procedures = ['tests/thrasher/procedures', '--seed', str(context.seed)]
    return [
        Step('verdicts/16', [*command, '--release', '16'], 60, ['ceph16'], [unpack]),
        Step('verdicts/20', [*command, '--release', '20'], 60, ['ceph16', 'ceph20'], [unpack]),
        Step('verdicts/stretch', [*command, '--release', '20', '--stretch'], 60, ['ceph16', 'ceph20'], [unpack]),
        Step('verdicts/procedures/16', [*procedures, '--release', '16'], 180, ['ceph16'], [unpack]),
        Step('verdicts/procedures/20', [*procedures, '--release', '20'], 180, ['ceph16', 'ceph20'], [unpack]),
    ]


def incidents(context: Context, unpack: Step) -> list[Step]:
    command = ['tests/thrasher/incidents', '--seed', str(context.seed)]
    remedies = ['tests/thrasher/remedies', '--seed', str(context.seed), '--incidents', '20']
    return [
        Step('incidents/remedies-16', [*remedies, '--release', '16'], 45, ['ceph16'], [unpack]),
        Step('incidents/remedies-20', [*remedies, '--release', '20'], 45, ['ceph16', 'ceph20'], [unpack]),
        Step('incidents/16', [*command, '--release', '16'], 60, ['ceph16', 'cc', 'ip'], [unpack]),
        Step('incidents/20', [*command, '--release', '20'], 60, ['ceph16', 'ceph20', 'cc', 'ip'], [unpack]),
    ]


def transitions(context: Context, unpack: Step) -> list[Step]:
    """These run alone, because they limit the duration of commands and of processes that have the lowest CPU priority."""
    def step(name: str, count: int, needs: list[str], *arguments: str) -> Step:
        command = ['tests/thrasher/transitions', '--seed', str(context.seed), '--transitions', str(count), *arguments]
        return Step(f'transitions/{name}', command, 60, ['ceph16', 'dotnet', 'node', *needs], [unpack], uses=Uses.MACHINE)

    return [
        step('dev', 500, []),
        step('sidecar', 200, [], '--host', 'sidecar'),
        step('16', 50, [], '--release', '16'),
        step('20', 50, ['ceph20'], '--release', '20'),
        Step('transitions/ports', ['tests/thrasher/reloads'], 45, ['ceph16', 'dotnet', 'node'], [unpack], uses=Uses.MACHINE),
        *(Step(f'transitions/transfers/{host}', ['tests/thrasher/transfers', '--seed', str(context.seed), '--host', host], 30,
               ['ceph16', 'dotnet', 'node'], [unpack], uses=Uses.MACHINE) for host in ('manager', 'sidecar')),
    ]
