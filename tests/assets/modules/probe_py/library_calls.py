"""Ordinary calls of the standard library, each with a check of its effect."""

import concurrent.futures
import dbm.dumb
import errno
import multiprocessing
import multiprocessing.pool
import multiprocessing.shared_memory
import os
import pathlib
import shutil
import tarfile
import tempfile
from typing import Any, Callable, Dict, Tuple


def mode_and_time(path: pathlib.Path) -> Tuple[int, int]:
    return path.stat().st_mode & 0o7777, path.stat().st_mtime_ns


def copies(parent: str) -> None:
    folder = pathlib.Path(tempfile.mkdtemp(dir=parent))
    source = folder / "tree" / os.fsdecode(b"not-utf8-\xff")
    source.parent.mkdir()
    source.touch()
    source.chmod(0o741)
    os.utime(source, (1, 2))
    shutil.copy(source, folder / "copy")
    assert mode_and_time(folder / "copy")[0] == 0o741
    shutil.copytree(source.parent, folder / "copied")
    with tarfile.open(folder / "tar", "w") as archive:
        archive.add(source.parent, "extracted")
    shutil.unpack_archive(folder / "tar", folder, "tar")
    for name in ("copied", "extracted"):
        assert mode_and_time(folder / name / source.name) == (0o741, 2_000_000_000)
    os.chmod("copy", 0o640, dir_fd=os.open(folder, os.O_RDONLY), follow_symlinks=False)
    os.utime(os.path.relpath(folder / "copy"), ns=(3, 4))
    assert mode_and_time(folder / "copy") == (0o640, 4)
    os.chown(source, os.getuid(), os.getgid())
    dbm.dumb.open(str(folder / "db"), "c").close()
    try:
        os.setxattr(source, "user.note", b"kept")
        assert os.getxattr(shutil.copy2(source, folder / "copy"), "user.note") == b"kept"
        os.removexattr(source, "user.note")
        assert "user.note" not in os.listxattr(source)
    except OSError as error:
        assert error.errno == errno.ENOTSUP, error  # tmpfs before Linux 6.6
    shutil.rmtree(folder)  # .NET cannot delete a file whose name is not UTF-8.


def locks(_: str) -> None:
    lock = multiprocessing.Lock()
    with lock:
        assert not lock.acquire(block=False)
    assert lock.acquire(timeout=1)
    assert multiprocessing.Barrier(1).wait() == 0
    with multiprocessing.pool.ThreadPool(2) as pool:
        assert pool.map(abs, [-1, -2]) == [1, 2]


def processes(_: str) -> None:
    with concurrent.futures.ProcessPoolExecutor(2) as pool:
        assert list(pool.map(abs, [-1, -2])) == [1, 2]
    semaphore, numbers = multiprocessing.Semaphore(0), multiprocessing.Array("i", 1)

    def report() -> None:
        numbers[0] = 7
        semaphore.release()

    child = multiprocessing.Process(target=report)
    child.start()
    child.join()
    assert semaphore.acquire(block=False) and numbers[0] == 7


def open_to_read(path: str) -> int:
    return os.open(path, os.O_RDONLY)


OPERATIONS: Dict[str, Callable[[str], Any]] = {
    "copies": copies,
    "locks": locks,
    "processes": processes,
    "copy_to": lambda path: shutil.copy(__file__, path),
    "move_to": lambda path: os.rename(tempfile.mkstemp()[1], path),
    "remove": lambda path: os.remove(path),
    "spawn_lock": lambda _: multiprocessing.get_context("spawn").Lock(),
    "shared_memory": lambda _: multiprocessing.shared_memory.SharedMemory(create=True, size=1),
    "fchmod": lambda path: os.chmod(open_to_read(path), 0o600),
    "futimens": lambda path: os.utime(open_to_read(path), (1, 2)),
    "setuid": lambda path: os.chmod(path, 0o4755),
    "give_away": lambda path: os.chown(path, os.getuid() + 1, -1),
    "trusted_attribute": lambda path: os.setxattr(path, "trusted.note", b""),
}
