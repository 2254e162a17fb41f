"""Writes through librados from a sandbox, with its own key."""

import os
import signal
from pathlib import Path

import cephfs
import rbd
from mgr_module import CLIWriteCommand, MgrModule


class Module(MgrModule):
    @CLIWriteCommand("snapshots create")
    def create(self, name: str) -> tuple[int, str, str]:
        """Returns the address of the client that has made the snapshot."""
        with self.rados.open_ioctx("red") as pool, rbd.Image(pool, "disk") as image:
            image.write(name.encode(), 0)
            image.create_snap(name)
        return 0, self.rados.get_addrs(), ""

    @CLIWriteCommand("snapshots write")
    def write(self, pool: str) -> tuple[int, str, str]:
        with self.rados.open_ioctx(pool) as objects:
            objects.write_full("object", b"data")
        return 0, "written", ""

    @CLIWriteCommand("snapshots file")
    def file(self) -> tuple[int, str, str]:
        self.rados.conf_set("client_permissions", "false")
        with cephfs.LibCephFS(rados_inst=self.rados) as files:
            self._ceph_register_client(files.get_addrs())
            handle = files.open("/note", "w", 0o644)
            files.write(handle, b"data", 0)
            files.fsync(handle, 0)
            files.close(handle)
            return 0, str(files.stat("/note").st_size), ""

    @CLIWriteCommand("snapshots read")
    def read(self, path: str) -> tuple[int, str, str]:
        return 0, Path(path).read_text(encoding="utf-8"), ""

    @CLIWriteCommand("snapshots crash")
    def crash(self) -> tuple[int, str, str]:
        os.kill(os.getpid(), signal.SIGKILL)
        return 0, "", ""
