"""Creates and removes a cluster of BlueStore OSDs, with Ceph's monitors and managers or mgrp's."""

import json
import os
import random
import shlex
import shutil
import socket
import subprocess
import tempfile
import uuid
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from pathlib import Path
from typing import Any, Optional, Sequence

import ceph_daemon
import cephfs
import rados

from . import release
from .admin import Admin, Refused
from .daemons import Daemons, Launcher
from .topology import Topology
from .waiting import Failure, bounded

_SCRIPT = str(release.HELPERS / "real-cluster.sh")
_OPTIONS = Path(__file__).with_name("options.conf")
_FIRST_PORT = 31800
_STRETCH_RULE = """
rule stretch {
    id 9
    type replicated
    min_size 1
    max_size 10
    step take default
    step choose firstn 0 type datacenter
    step chooseleaf firstn 2 type host
    step emit
}
"""


class Cluster:
    """A context manager. Without `mgrp`, the monitors and managers are Ceph's. `options` override the file `base`."""

    # A benchmark of writes turns this off, so that a sync has its real cost.
    prefers_memory = True

    def __init__(self, topology: Topology = Topology(), mgrp: Optional[Path] = None, options: str = "",
                 address: Optional[str] = None, launcher: Launcher = lambda _: [], base: Path = _OPTIONS,
                 monitor_addresses: Sequence[str] = ()) -> None:
        self.topology = topology
        self.saved_logs: Optional[Path] = None
        self._mgrp = mgrp
        self._base = base
        self._options = options
        self._address = address
        self._monitor_addresses = monitor_addresses
        self._launcher = launcher
        self._cleanup = ExitStack()
        self._epochs_added = 0

    def __enter__(self) -> "Cluster":
        self.folder = Path(tempfile.mkdtemp(prefix="thrash-", dir=_memory_folder() if self.prefers_memory else None))
        self.conf = self.folder / "ceph.conf"
        # Only Debian's Python has Ceph's bindings. All of /usr/bin in front would also select its old Node.js.
        (self.folder / "bin").mkdir()
        (self.folder / "bin/python3").symlink_to("/usr/bin/python3")
        self.environment = {**os.environ, "CEPH_CONF": str(self.conf), "PATH": f"{self.folder}/bin:{os.environ['PATH']}"}
        self.daemons = Daemons(self.folder, self.environment, self._launcher)
        guard = subprocess.Popen([_SCRIPT, "guard", self.folder, str(os.getpid())], start_new_session=True,
                                 stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
        self._cleanup.callback(guard.wait)
        self._cleanup.callback(guard.terminate)
        self._cleanup.callback(shutil.rmtree, self.folder, ignore_errors=True)
        try:
            self._start()
        except BaseException as error:
            self.__exit__(type(error))
            raise
        return self

    def __exit__(self, error_type: Optional[type], *_: object) -> None:
        with self._cleanup:
            self.daemons.close()
            if error_type:
                self.saved_logs = Path(tempfile.mkdtemp(prefix="thrash-failure-"))
                for file in self.folder.iterdir():
                    if file.suffix in (".log", ".out", ".conf", ".json"):
                        shutil.copy(file, self.saved_logs)

    def connect(self, **options: str) -> rados.Rados:
        connection = rados.Rados(conffile=str(self.conf), conf={"admin_socket": "", **options})
        bounded("connecting to the monitors", connection.connect)
        return connection

    def mount(self, **options: str) -> cephfs.LibCephFS:
        client = cephfs.LibCephFS(conffile=str(self.conf), conf={"admin_socket": "", **options})
        bounded("mounting the file system", client.mount)
        return client

    def tell(self, daemon: str, command: str) -> Any:
        """Uses the admin socket. Raises RuntimeError if the daemon does not listen."""
        path = f"{self.folder}/{daemon}.asok"
        output = bounded(f"'{command}' on {daemon}", lambda: ceph_daemon.admin_socket(path, command.split(), "json"))
        return json.loads(output or "null")

    def execute(self, *command: str, **environment: str) -> str:
        """Runs a program of the release in the cluster's folder."""
        run = subprocess.run(command, cwd=self.folder, env={**self.environment, **environment},
                             capture_output=True, text=True, timeout=300)
        if run.returncode:
            raise Failure(f"{shlex.join(command)} exited with {run.returncode}: {run.stderr}")
        return run.stdout

    def create_key(self, name: str, caps: str) -> Path:
        keyring = self.folder / name / "keyring"
        keyring.parent.mkdir(exist_ok=True)
        keyring.write_bytes(self.admin.run(f"auth get-or-create {name} {caps}"))
        return keyring

    def create_mds(self, name: str) -> None:
        self.create_key(name, "mon 'profile mds' mgr 'profile mds' osd 'allow *' mds allow")
        self.daemons.start(name)

    def create_osds(self, *osds: str, start: bool = True) -> None:
        """Creates OSDs on empty disks. Their IDs must be unused or destroyed."""
        uuids = {osd: str(uuid.uuid4()) for osd in osds}
        for osd in osds:
            shutil.rmtree(self.folder / osd, ignore_errors=True)
            self.admin.run(f"osd new {uuids[osd]} {osd}")
            self.create_key(osd, "mon 'allow profile osd' mgr 'allow profile osd' osd 'allow *'")
            self.admin.run(f"osd crush create-or-move {osd} 1 {self.topology.location(osd)}")
            self.admin.run(f"osd crush set-device-class {'fast' if osd in self.topology.fast_osds else 'slow'} {osd}")

        def format_disk(osd: str) -> str:
            self.execute("ceph-osd", "-n", osd, "--mkfs", "--osd-uuid", uuids[osd], "--no-mon-config")
            return osd

        with ThreadPoolExecutor(len(osds)) as threads:
            for osd in threads.map(format_disk, osds):
                if start:
                    self.daemons.start(osd)

    def install_modules(self, sources: dict[str, str]) -> None:
        """Also installs empty always-on modules, because Ceph's take long to load and their absence raises a health check."""
        always_on = {name for names in self.admin.query("mgr dump")["always_on_modules"].values() for name in names}
        empty = {name: "from mgr_module import MgrModule\nclass Module(MgrModule): pass\n" for name in always_on - {"crash"}}
        for name, source in {**empty, **sources}.items():
            folder = self.folder / "modules" / name
            folder.mkdir()
            (folder / "__init__.py").write_text("from .module import Module\n")
            (folder / "module.py").write_text(source)

    def add_epochs(self, count: int) -> None:
        """Commits OSD maps that change nothing of importance."""
        for _ in range(count):
            self._epochs_added += 1
            self.admin.run(f"osd set-nearfull-ratio {0.84 if self._epochs_added % 2 else 0.85}")

    def set_commit_delay(self, seconds: float = 0.002) -> None:
        """Sets how long the leader collects changes for one commit."""
        for option in ("paxos_propose_interval", "paxos_min_wait"):
            self.admin.run(f"config set mon {option} {seconds}")

    def _start(self) -> None:
        if self._mgrp:
            self._install_mgrp(self._mgrp)
        address = self._address or self._reserve_address()
        self.execute(_SCRIPT, "up", str(self.folder), str(_FIRST_PORT), "0",
                     MKFS_ONLY="1", NO_MGR="1", NO_MDS="1", BLUESTORE="0", MGR_MODULES="crash", MON_IPS=" ".join(self._monitor_addresses),
                     MONS=str(self.topology.monitor_count), CLUSTER_IP=address, GLOBAL_LINES=self._configuration())
        for monitor in self.topology.monitors:
            self.daemons.start(monitor)
        self.admin = Admin(self.connect())
        self.set_commit_delay()
        self.admin.run(f"osd require-osd-release {release.NAMES[release.current()]} --yes-i-really-mean-it")
        for manager in self.topology.managers:
            self.create_key(manager, "mon 'allow profile mgr' osd 'allow *' mds 'allow *'")
            self.daemons.start(manager)
        if not self.topology.osds:
            return
        self.create_osds(*self.topology.osds)
        for mds in self.topology.metadata_servers:
            self.create_mds(mds)
        self.admin.run("osd crush rule create-replicated by-osd default osd")
        self.admin.run("osd crush rule create-replicated fast default host fast")
        self.admin.run("osd erasure-code-profile set small plugin=jerasure k=2 m=1 crush-failure-domain=host")
        if self.topology.stretch:
            self._enable_stretch_mode()

    def _configuration(self) -> str:
        return "\n".join([
            self._base.read_text(),
            f"osd_class_dir = {next(Path('/usr/lib').glob('*/rados-classes'))}",
            f"mon_cluster_log_file = {self.folder}/$name.cluster.log",
            f"crash_dir = {self.folder}",
            self._options,
        ])

    def _reserve_address(self) -> str:
        """Picks a loopback address, and holds one port on it so that no other run picks it too."""
        marker = self._cleanup.enter_context(socket.socket())
        for _ in range(100):
            address = f"127.74.{random.randint(1, 250)}.{random.randint(1, 250)}"
            try:
                marker.bind((address, _FIRST_PORT - 1))
                return address
            except OSError:
                continue
        raise Failure(f"port {_FIRST_PORT - 1} is not free on any of 100 loopback addresses")

    @property
    def runs_mgrp(self) -> bool:
        return self._mgrp is not None

    def _install_mgrp(self, mgrp: Path) -> None:
        """mgrp takes Ceph's arguments when it is started under Ceph's names."""
        links = self.folder / "bin/links"
        links.mkdir(parents=True)
        for name in ("ceph-mon", "ceph-mgr"):
            (links / name).symlink_to(mgrp.absolute())
            wrapper = links.parent / name
            wrapper.write_text(f'#!/bin/sh\nexec {shlex.join(release.on_host(str(links / name)))} "$@"\n')
            wrapper.chmod(0o755)

    def _enable_stretch_mode(self) -> None:
        crush = self.folder / "crush"
        crush.write_bytes(self.admin.run("osd getcrushmap"))
        (self.folder / "crush.txt").write_text(self.execute("crushtool", "-d", "crush") + _STRETCH_RULE)
        self.execute("crushtool", "-c", "crush.txt", "-o", "crush")
        self.admin.run("osd setcrushmap", crush.read_bytes())
        self.admin.run("mon set election_strategy connectivity")
        *members, tiebreaker = (monitor.removeprefix("mon.") for monitor in self.topology.monitors)
        for index, monitor in enumerate(members):
            self.admin.run(f"mon set_location {monitor} datacenter=dc{index % 2}")
        self.admin.run(f"mon set_location {tiebreaker} datacenter=arbiter")
        try:
            self.admin.run(f"mon enable_stretch_mode {tiebreaker} stretch datacenter")
        except Refused as refusal:
            # The command causes an election, after which the client can send it again.
            if "already engaged" not in str(refusal):
                raise


def _memory_folder() -> Optional[str]:
    """Returns /dev/shm if it is usable. BlueStore needs O_DIRECT, which tmpfs lacks on older kernels."""
    try:
        with tempfile.NamedTemporaryFile(dir="/dev/shm") as file:
            os.close(os.open(file.name, os.O_RDWR | os.O_DIRECT))
    except OSError:
        return None
    can_execute = not os.statvfs("/dev/shm").f_flag & os.ST_NOEXEC
    return "/dev/shm" if can_execute and shutil.disk_usage("/dev/shm").free > 8 << 30 else None
