"""Gives each host a name and two network links, and each daemon a disk and a clock that can fail."""

import ctypes
import os
import socket
import struct
import subprocess
import tempfile
from contextlib import ExitStack
from pathlib import Path

from . import release
from .topology import Topology
from .waiting import Failure

MTU = 9000
NETWORKS = {"public": "192.0.2", "cluster": "198.51.100"}
# The host of the clients, and of each daemon that has no other host.
CONTROL_ADDRESS = "192.0.2.1"
_MANAGER_PORTS = (7600, 7699)
_UNUSED_MAC = "02:00:00:00:00:ff"
_CLONE_NEWUTS = 0x04000000
_CLONE_NEWNET = 0x40000000
# A connection resumes soon after its link is repaired. Kernels before 6.15 lack the setting.
_LIMIT_BACKOFF = "file=/proc/sys/net/ipv4/tcp_rto_max_ms; [ ! -e $file ] || echo 1000 > $file"


class Machines:
    """A context manager. It moves the calling thread to a new network namespace, so no fault can reach the real network."""

    def __init__(self, topology: Topology, monitor_hosts: bool = False) -> None:
        self.hosts = {f"h{number}": topology.osds_of(number) for number in range(len(topology.hosts))}
        if monitor_hosts:
            self.hosts.update({monitor.replace(".", "-"): [monitor] for monitor in topology.monitors})
        self._hosts_by_daemon = {daemon: host for host, daemons in self.hosts.items() for daemon in daemons}
        self._topology = topology
        self._entries: dict[str, list[str]] = {}

    def __enter__(self) -> "Machines":
        if ctypes.CDLL(None, use_errno=True).unshare(_CLONE_NEWNET | _CLONE_NEWUTS):
            raise OSError(f"cannot create a network namespace: {os.strerror(ctypes.get_errno())}; run this as root")
        socket.sethostname("control")
        with ExitStack() as self._cleanup:
            self._folder = Path(self._cleanup.enter_context(tempfile.TemporaryDirectory(prefix="thrash-hardware-")))
            _run("cc", "-shared", "-fPIC", "-O1", "-o", f"{self._folder}/hardware.so", str(Path(__file__).with_name("hardware.c")))
            for daemon in self._topology.daemons:
                (self._folder / daemon).touch()
                self.set_hardware(daemon)
            self._shell([f"ip link add {network} address 02:00:00:00:00:01 up type bridge" for network in NETWORKS])
            self._shell(["ip link set lo up", f"ip address add {CONTROL_ADDRESS}/24 dev public", _LIMIT_BACKOFF])
            for host in self.hosts:
                self._create_host(host)
            self._cleanup = self._cleanup.pop_all()
        return self

    def __exit__(self, *_: object) -> None:
        self._cleanup.close()

    def host_of(self, daemon: str) -> str:
        return self._hosts_by_daemon[daemon]

    def address_of(self, daemon: str) -> str:
        return self._address(self.host_of(daemon), "public")

    def configuration(self) -> str:
        lines = []
        for manager in self._topology.managers:
            lines += [f"[{manager}]", f"ms_bind_port_min = {_MANAGER_PORTS[0]}", f"ms_bind_port_max = {_MANAGER_PORTS[1]}"]
        for daemon, host in self._hosts_by_daemon.items():
            lines += [f"[{daemon}]", *(f"{network}_addr = {self._address(host, network)}" for network in NETWORKS)]
        return "\n".join(lines)

    def launcher(self, daemon: str) -> list[str]:
        preload = ["env", f"LD_PRELOAD={self._folder}/hardware.so", f"HARDWARE_FAULTS={self._folder / daemon}"]
        if daemon in self._hosts_by_daemon:
            return self._entries[self.host_of(daemon)] + preload
        return preload if daemon in self._topology.daemons else []

    def set_hardware(self, daemon: str, sync_delay_ms: int = 0, clock_offset_ms: int = 0, used_percent: int = 20) -> None:
        if daemon in self._topology.osds:
            # Ceph rounds the commit latency down to milliseconds, and 0 means idle.
            sync_delay_ms += 3
        with open(self._folder / daemon, "r+b") as file:
            file.write(struct.pack("3i", sync_delay_ms, clock_offset_ms, used_percent))

    def set_link(self, host: str, network: str, is_connected: bool) -> None:
        """Changes the switch's port. The host sees no change in its own interface."""
        self._shell([f"ip link set {host}-{network} {f'master {network}' if is_connected else 'nomaster'}"])

    def separate(self, first: str, second: str) -> None:
        """Silently loses all packets between the hosts of two daemons. Other hosts still reach both."""
        for source, target in ((first, second), (second, first)):
            entry = f"{self.address_of(target)} lladdr {_UNUSED_MAC} dev public nud permanent"
            self._shell([f"ip neighbour replace {entry}"], self.host_of(source))

    def heal(self) -> None:
        """Undoes `separate`."""
        for host in self.hosts:
            self._shell(["ip neighbour flush dev public nud permanent"], host)

    def set_switch_mtu(self, host: str, mtu: int) -> None:
        self._shell([f"ip link set {host}-cluster mtu {mtu}"])

    def set_manager_firewall(self, is_closed: bool) -> None:
        rule = f"to {CONTROL_ADDRESS} dport {_MANAGER_PORTS[0]}-{_MANAGER_PORTS[1]} prohibit"
        for host in self.hosts:
            self._shell([f"ip rule {'add' if is_closed else 'delete'} {rule}"], host)

    def _create_host(self, host: str) -> None:
        # `cat` holds the namespaces, and exits when this process does.
        script = f"echo {host} > /proc/sys/kernel/hostname; echo ready; exec cat"
        holder = self._cleanup.enter_context(
            subprocess.Popen(["unshare", "--net", "--uts", "sh", "-ec", script], stdin=subprocess.PIPE, stdout=subprocess.PIPE))
        if not holder.stdout or not holder.stdout.readline():
            raise Failure(f"cannot create the namespaces of {host}")
        self._entries[host] = ["nsenter", "--net", "--uts", "--target", str(holder.pid)]
        inside = ["ip link set lo up", _LIMIT_BACKOFF]
        for network in NETWORKS:
            self._shell([f"ip link add {host}-{network} mtu {MTU} master {network} up type veth peer name {network} netns {holder.pid}"])
            # Offloaded segments would pass a port whatever its MTU is.
            inside.append(f"ip link set {network} mtu {MTU} gso_max_segs 1 up")
            inside.append(f"ip address add {self._address(host, network)}/24 dev {network}")
        self._shell(inside, host)

    def _address(self, host: str, network: str) -> str:
        return f"{NETWORKS[network]}.{10 + list(self.hosts).index(host)}"

    def _shell(self, lines: list[str], host: str = "") -> None:
        _run(*(self._entries[host] if host else []), "sh", "-ec", "\n".join(lines))


def _run(*command: str) -> None:
    subprocess.run(release.on_host(*command), check=True, timeout=120)
