"""Only Ceph's modules are loaded from bytecode."""

import os
import py_compile
import sys
import tempfile
import unittest
from pathlib import Path
from unittest import mock

sys.path.append(str(Path(__file__).resolve().parent.parent))

from mgrp_runtime.loader import Plugin  # noqa: E402


class BytecodeTests(unittest.TestCase):
    def load(self, is_of_ceph: bool, edited_at: int) -> str:
        with tempfile.TemporaryDirectory() as directory:
            source = Path(directory, "compiled", "__init__.py")
            source.parent.mkdir()
            source.write_text("VALUE = 'old'")
            os.utime(source, (1, 1))
            py_compile.compile(str(source), invalidation_mode=py_compile.PycInvalidationMode.TIMESTAMP)
            source.write_text("VALUE = 'new'")
            os.utime(source, (edited_at, edited_at))
            with mock.patch.dict(os.environ, MGRP_CEPH_MODULES=directory if is_of_ceph else "/elsewhere"), mock.patch.dict(sys.modules):
                return Plugin("compiled", str(source.parent)).load()[0].VALUE

    def test_a_module_of_ceph_uses_its_bytecode_until_its_source_is_newer(self) -> None:
        self.assertEqual(self.load(is_of_ceph=True, edited_at=1), "old")
        self.assertEqual(self.load(is_of_ceph=True, edited_at=2), "new")

    def test_another_module_is_always_compiled(self) -> None:
        self.assertEqual(self.load(is_of_ceph=False, edited_at=1), "new")
