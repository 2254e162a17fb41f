#!/usr/bin/python3 -B
"""The CPU time of later starts of a packaged Python module that imports a large library, compared with plain Python.

The goal is at most 1.2 times plain Python's import, plus the start of an empty module. The sides take turns.
"""

import argparse
import compileall
import contextlib
import json
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from pathlib import Path

GOAL = 1.2
START_TIMEOUT_S = 120

# Threads of a numerical library would spin, and add CPU time that depends on the machine's load.
PREAMBLE = "import os, time; os.environ['OPENBLAS_NUM_THREADS'] = '1'"
MODULE = """{preamble}
{imports}
from mgr_module import CLIReadCommand, MgrModule

class Module(MgrModule):
    @CLIReadCommand("{name} cost")
    def cost(self):
        '''Show the CPU time of the process'''
        return 0, str(time.process_time()), ""
"""


def run(*command: object) -> str:
    return subprocess.check_output([str(word) for word in command], text=True, stdin=subprocess.DEVNULL)


def pack(mgrp: str, folder: Path, imports: str) -> None:
    folder.mkdir(exist_ok=True)
    (folder / "plugin.json").write_text(json.dumps({"name": folder.name, "version": "1.0.0", "language": "python"}))
    (folder / "module.py").write_text(MODULE.format(preamble=PREAMBLE, imports=imports, name=folder.name))
    run(mgrp, "module", "pack", folder, "--no-check", "--out", folder.parent / "index")


@contextlib.contextmanager
def start(mgrp: str, folder: Path, index: Path) -> Iterator[list[object]]:
    """Yields the command line of its client, with the modules of `index` installed."""
    log = folder.with_suffix(".log")
    command = [mgrp, "dev", "--dir", str(folder), "--osds", "0", "--mgrs", "1", "--python", sys.executable]
    with open(log, "w") as file, subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=file, stderr=file) as process:
        try:
            deadline = time.monotonic() + START_TIMEOUT_S
            while "READY" not in log.read_text():
                if process.poll() is not None or time.monotonic() > deadline:
                    sys.exit(f"'mgrp dev' did not start:\n{log.read_text()}")
                time.sleep(0.2)
            ceph: list[object] = [mgrp, "ceph", "--dir", folder]
            for package in index.glob("*.mgrp"):
                run(*ceph, "module", "install", "--url", package, "--sha256", run("sha256sum", package).split()[0])
            yield ceph
        finally:
            process.terminate()


def restart(ceph: list[object], name: str) -> float:
    run(*ceph, "module", "reload", name)
    return float(run(*ceph, name, "cost"))


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("libraries", type=Path, help="what 'pip install -t DIR pandas' has written, for the Python that runs this script")
    parser.add_argument("mgrp", nargs="+", help="the builds to compare")
    parser.add_argument("--library", default="pandas")
    parser.add_argument("--rounds", type=int, default=5)
    options = parser.parse_args()
    compileall.compile_dir(options.libraries, quiet=2)
    plain = (f"{PREAMBLE}; import sys; sys.path.insert(0, {str(options.libraries)!r}); began = time.process_time(); "
             f"import {options.library}; print(time.process_time() - began)")

    with tempfile.TemporaryDirectory(prefix="mgrp-bench-") as name, contextlib.ExitStack() as clusters:
        folder = Path(name)
        shutil.copytree(options.libraries, folder / "heavy/site-packages", ignore=shutil.ignore_patterns("__pycache__", "tests"))
        pack(options.mgrp[0], folder / "heavy", f"import {options.library}")
        pack(options.mgrp[0], folder / "empty", "")
        clients = [clusters.enter_context(start(mgrp, folder / f"c{n}", folder / "index")) for n, mgrp in enumerate(options.mgrp)]
        rounds = [[float(run(sys.executable, "-c", plain)), *(restart(ceph, module) for ceph in clients for module in ("empty", "heavy"))]
                  for _ in range(options.rounds)]

    imported, *starts = [float(statistics.median(side)) for side in zip(*rounds)]
    print(f"plain Python imports {options.library} in {imported:.3f} s")
    for mgrp, empty, heavy in zip(options.mgrp, starts[::2], starts[1::2]):
        print(f"{mgrp}: {heavy:.3f} s, and {empty:.3f} s for an empty module; ratio {(heavy - empty) / imported:.2f}, goal {GOAL}")


if __name__ == "__main__":
    main()
