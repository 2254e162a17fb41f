"""The table of what tests need: how to detect each thing, and how to install it on Debian 12."""
import glob
import os
import shutil
from dataclasses import dataclass
from pathlib import Path

from . import ROOT
from .toolchains import ENVIRONMENTS

TOOLS = ROOT / 'artifacts/tools'
CEPH18 = Path(os.environ.get('MGRP_CEPH_ROOTS', '/tmp'), 'ceph18').absolute()
CEPH20 = CEPH18.with_name('ceph20')
CHROOT_SCRIPT = f'{ROOT}/tests/assets/ceph/other-release.sh'
APT_INSTALL = ('apt-get', '-o', 'DPkg::Lock::Timeout=300', 'install', '-y', '-q', '--no-install-recommends')
PYTHON = '/usr/lib/python3/dist-packages'


@dataclass(frozen=True)
class Need:
    """`probes` are programs on the PATH, or absolute paths with wildcards. Without `package` or `commands`, the user installs it."""

    probes: tuple[str, ...]
    package: str = ''
    commands: tuple[tuple[str, ...], ...] = ()

    def missing(self) -> list[str]:
        return [probe for probe in self.probes
                if not (glob.glob(probe) if probe.startswith('/') else shutil.which(probe, path=search_path()))]


def search_path() -> str:
    return os.pathsep.join([os.environ.get('PATH', ''), f'{TOOLS}/kubelet/bin', f'{TOOLS}/prometheus/usr/bin'])


def debian(probes_by_package: dict[str, str]) -> list[Need]:
    return [Need((probe,), package) for package, probe in probes_by_package.items()]


def chroot(suite: str, root: Path) -> list[Need]:
    setup = (CHROOT_SCRIPT, 'setup', suite, str(root))
    # After a reboot or a restore from a cache, the files exist but /proc is not mounted.
    return [Need((f'{root}/usr/bin/ceph-mds', f'{root}/proc/self'), commands=(setup,))]


def in_chroot(root: Path, package: str, program: str) -> list[Need]:
    update = ('chroot', str(root), 'apt-get', 'update', '-q')
    install = ('chroot', str(root), *APT_INSTALL, package)
    return [Need((f'{root}/usr/bin/{program}',), commands=(update, install))]


def unpacked(folder: str, package: str, probe: str) -> list[Need]:
    return [Need((f'{TOOLS}/{folder}/{probe}',), commands=((f'{ROOT}/.ci/unpack-deb', package, f'{TOOLS}/{folder}'),))]


def micromamba_create(prefix: Path, *packages: str) -> tuple[str, ...]:
    return ('micromamba', 'create', '-y', '-p', str(prefix), '--override-channels', '-c', 'conda-forge', *packages)


def conda_prefix(environment: str) -> Path:
    """The path has the versions, so that a change of one gets a new directory."""
    return TOOLS / '-'.join([environment, *ENVIRONMENTS[environment].values()])


def conda(environment: str) -> list[Need]:
    prefix, versions = conda_prefix(environment), ENVIRONMENTS[environment]
    probes = tuple(f'{prefix}/conda-meta/{package}-{version}[.-]*.json' for package, version in versions.items())
    return [Need(probes, commands=(micromamba_create(prefix, *map('='.join, versions.items())),))]


CEPH16 = debian({
    'ceph-mon': 'ceph-mon',
    'ceph-mgr': 'ceph-mgr',
    'ceph-osd': 'ceph-osd',
    'ceph-mds': 'ceph-mds',
    'ceph-common': 'ceph',
    'ceph-mgr-modules-core': '/usr/share/ceph/mgr/status',
    'python3-rados': f'{PYTHON}/rados.*',
    'python3-cephfs': f'{PYTHON}/cephfs.*',
    'python3-prettytable': f'{PYTHON}/prettytable*',
}) + [
    # Debian does not compile the manager's modules, so each ceph-mgr would compile them at its start.
    Need(('/usr/share/ceph/mgr/status/__pycache__',), commands=(('/usr/bin/python3', '-m', 'compileall', '-q', '/usr/share/ceph/mgr'),)),
]

C_COMPILER = debian({'gcc': 'cc', 'libc6-dev': '/usr/include/stdio.h'})
HAPROXY = debian({'haproxy': '/usr/sbin/haproxy'})
BUSYBOX = debian({'busybox-static': '/var/lib/dpkg/info/busybox-static.md5sums'})

CI = CEPH16 + C_COMPILER + debian({
    'chromium': 'chromium',
    'collectd-core': '/usr/sbin/collectd',
    'curl': 'curl',
    'debootstrap': '/usr/sbin/debootstrap',
    'jq': 'jq',
    'libjansson-dev': '/usr/include/jansson.h',
    'libyajl2': '/usr/lib/*/libyajl.so.2',
    'mypy': 'mypy',
    'openssl': 'openssl',
    'tzdata': '/usr/share/zoneinfo/Europe/Berlin',
})

PACKAGING = C_COMPILER + [Need(('micromamba',))] + debian({
    'binutils': 'objcopy',
    'gcc-aarch64-linux-gnu': 'aarch64-linux-gnu-gcc',
    'libc6-dev-arm64-cross': '/usr/aarch64-linux-gnu/include/stdio.h',
    'python3-setuptools': f'{PYTHON}/setuptools',
    'python3-wheel': f'{PYTHON}/wheel',
    'rpm': 'rpmbuild',
    'zlib1g-dev': '/usr/include/zlib.h',
})

FULL = CI + HAPROXY + debian({
    'iproute2': 'ip',
    'python3-debugpy': f'{PYTHON}/debugpy',
    'python3-numpy': f'{PYTHON}/numpy',
    'python3-pydantic': f'{PYTHON}/pydantic',
    'python3-pip': f'{PYTHON}/pip',
    'python3-pytest': 'pytest',
    'python3-venv': '/usr/lib/python3.*/ensurepip/__init__.py',
    'python3-wheel-whl': '/usr/share/python-wheels/wheel-*.whl',
})

# Later kubelets may not support the containerd of Debian 12.
KUBELET = 'kubernetes-node=1.34'
INSTALL_KUBELET = micromamba_create(TOOLS / 'kubelet', KUBELET)

NEEDS: dict[str, list[Need]] = {
    'dotnet': [Need(('dotnet',))],
    'node': [Need(('node', 'npm'))],
    'cc': C_COMPILER,
    'clang': debian({'clang': 'clang'}),
    'ip': debian({'iproute2': 'ip'}),
    'busybox': BUSYBOX,
    'curl': debian({'curl': 'curl'}),
    'jq': debian({'jq': 'jq'}),
    'strace': debian({'strace': 'strace'}),
    'haproxy': HAPROXY,
    'shellcheck': debian({'shellcheck': 'shellcheck'}),
    **{environment: conda(environment) for environment in ENVIRONMENTS},
    'lintian': debian({'lintian': 'lintian'}),
    'rpm': debian({'rpm': 'rpmbuild', 'cpio': 'cpio'}),
    'ci': CI,
    'full': FULL,
    'packaging': PACKAGING,
    'ceph16': CEPH16,
    'ceph18': chroot('trixie', CEPH18),
    'ceph20': chroot('forky', CEPH20),
    'ceph-test': [Need((f'{CEPH20}/usr/bin/ceph_test_rados',), commands=((CHROOT_SCRIPT, 'tests', str(CEPH20)),))],
    'dashboard20': [Need((f'{CEPH20}/usr/share/ceph/mgr-rook/mgr_module.py',), commands=((CHROOT_SCRIPT, 'rook', str(CEPH20)),))],
    'kubelet': [Need(('kubelet',), commands=(INSTALL_KUBELET,))],
    'qemu-arm64': debian({'qemu-system-arm': 'qemu-system-aarch64', 'cpio': 'cpio', 'e2fsprogs': 'mke2fs'}),
    'kernel': [
        *debian({'qemu-system-x86': 'qemu-system-x86_64', 'cpio': 'cpio', 'kmod': 'depmod', 'iproute2': 'ip'}),
        *BUSYBOX,
        *unpacked('kernel', 'linux-image-amd64', 'boot/vmlinuz-*'),
    ],
    'prometheus': [
        *debian({'python3-yaml': f'{PYTHON}/yaml'}),
        *unpacked('prometheus', 'prometheus', 'usr/bin/promtool'),
        *unpacked('monitoring', 'ceph-prometheus-alerts', 'etc/prometheus/ceph/ceph_default_alerts.yml'),
        *unpacked('monitoring', 'ceph-grafana-dashboards', 'etc/grafana'),
    ],
    'radosgw': [
        *debian({'radosgw': 'radosgw', 'python3-boto3': f'{PYTHON}/boto3'}),
        *in_chroot(CEPH18, 'radosgw', 'radosgw'),
        *in_chroot(CEPH20, 'radosgw', 'radosgw'),
    ],
}
