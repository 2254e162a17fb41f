"""Lists the objects on the OSDs' disks. It uses no PG report, because those are the input of `preview`."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import Iterable, Iterator

from ..cluster import Cluster
from .copies import Disk, parse_listing


def read(cluster: Cluster, folders: list[Path]) -> list[Disk]:
    """Each folder is an image, or the data directory of an OSD that does not run."""
    def list_objects(folder: Path) -> Disk:
        return parse_listing(cluster.execute("ceph-objectstore-tool", "--no-mon-config", "--data-path", str(folder), "--op", "list"))

    with ThreadPoolExecutor() as threads:
        return list(threads.map(list_objects, folders))


@contextmanager
def images(cluster: Cluster, osds: Iterable[int]) -> Iterator[list[Path]]:
    """Copies the disks of running OSDs, which lock them. A restart would make the PGs peer, and so change what is observed."""
    with TemporaryDirectory(dir=cluster.folder) as parent:
        folders = [Path(parent, f"osd.{osd}") for osd in osds]
        for folder in folders:
            with cluster.daemons.frozen(folder.name):
                cluster.execute("cp", "--recursive", "--dereference", folder.name, str(folder))
        yield folders
