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
            pathlib.Path(directory, name).parent.mkdir(parents=True, exist_ok=True)
            pathlib.Path(directory, name).write_text(text)
        script = f"""
import os, sys
sys.path[0] = {SDK!r}
from mgrp_runtime.ceph_libraries import CephLibraries
libraries = CephLibraries({directory!r}, {SDK!r})
sys.path.append({directory!r})
{code}"""
        # -S hides the packages that this machine has installed.
        return subprocess.check_output([sys.executable, "-S", "-B", "-c", script], text=True, timeout=60).strip()


class OptionalLibraries(unittest.TestCase):
    def test_an_installed_library_is_imported_and_watched(self) -> None:
        code = "before = libraries.have_changed(); os.remove(sys.modules['rbd'].__file__); print(before, libraries.have_changed())"
        self.assertEqual(run_after_preloading({"rbd.py": ""}, code), "False True")

    def test_a_substitute_does_not_hide_a_library_that_is_installed_later(self) -> None:
        self.assertEqual(run_after_preloading({}, "print('rbd' in sys.modules, 'object_format' in sys.modules)"), "False False")


class KubernetesClient(unittest.TestCase):
    MODELS = "from kubernetes.client.models.pod import Pod\nfrom kubernetes.client.models.node import Node\n"

    def evaluate(self, expression: str, statement: str = "", more_in_package: str = "") -> str:
        files = {
            "kubernetes/__init__.py": "from . import client",
            "kubernetes/client/__init__.py": self.MODELS + "VERSION = 35\n" + more_in_package,
            "kubernetes/client/models/__init__.py": self.MODELS,
            "kubernetes/client/models/pod.py": "class Pod: pass",
            "kubernetes/client/models/node.py": "class Node: pass",
        }
        return run_after_preloading(files, f"from kubernetes import client\n{statement}\nprint({expression})")

    def test_only_the_classes_that_are_used_are_imported(self) -> None:
        imported = self.evaluate("*(name for name in sys.modules if '.models.' in name)", "from kubernetes.client import Pod")
        self.assertEqual(imported, "kubernetes.client.models.pod")

    def test_each_name_of_a_class_gives_the_same_class(self) -> None:
        self.assertEqual(self.evaluate("client.models.pod.Pod is client.models.Pod is client.Pod"), "True")

    def test_the_package_has_its_usual_names_and_no_others(self) -> None:
        self.assertEqual(self.evaluate("'Node' in dir(client), hasattr(client, 'Typo')"), "True False")
        self.assertEqual(self.evaluate("Node.__name__, VERSION", "from kubernetes.client import *"), "Node 35")

    def test_a_package_that_uses_its_classes_is_imported_as_usual(self) -> None:
        self.assertEqual(self.evaluate("client.DEFAULT.__name__", more_in_package="DEFAULT = Pod"), "Pod")
