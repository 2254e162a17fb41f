"""What the fork server of Ceph's modules imports for them."""

import pathlib
import subprocess
import sys
import tempfile
import unittest

SDK = str(pathlib.Path(__file__).resolve().parent.parent)


def run_after_preloading(files: dict[str, str], code: str) -> str:
    with tempfile.TemporaryDirectory() as directory:
        for name, text in {"mgr_module.py": "", **files}.items():
            pathlib.Path(directory, name).write_text(text)
        script = f"""
import os, sys
sys.path[0] = {SDK!r}
from mgrp_runtime.ceph_libraries import CephLibraries
libraries = CephLibraries({directory!r}, {SDK!r})
{code}"""
        # -S hides the packages that this machine has installed.
        return subprocess.check_output([sys.executable, "-S", "-B", "-c", script], text=True, timeout=60).strip()


class OptionalLibraries(unittest.TestCase):
    def test_an_installed_library_is_imported_and_watched(self) -> None:
        code = "before = libraries.have_changed(); os.remove(sys.modules['rbd'].__file__); print(before, libraries.have_changed())"
        self.assertEqual(run_after_preloading({"rbd.py": ""}, code), "False True")

    def test_a_substitute_does_not_hide_a_library_that_is_installed_later(self) -> None:
        self.assertEqual(run_after_preloading({}, "print('rbd' in sys.modules, 'object_format' in sys.modules)"), "False False")
