"""The READMEs of a package link to its own copy of the manual."""
import subprocess
import tempfile
import unittest
from pathlib import Path

from qualification import ROOT


class LinkManualTests(unittest.TestCase):
    def correct(self, name, text):
        with tempfile.TemporaryDirectory() as folder:
            for path in (Path(folder, file) for file in (name, 'doc/docs/jobs.md', 'examples/a/module.py')):
                path.parent.mkdir(parents=True, exist_ok=True)
                path.write_text(text)
            subprocess.run([ROOT / 'packaging/link_manual.py', folder], check=True, timeout=60)
            return Path(folder, name).read_text()

    def test_a_link_to_the_manual_leads_to_the_copy(self):
        self.assertEqual('[a](../../doc/docs/jobs.md#b)', self.correct('examples/a/README.md', '[a](../../../docs/jobs.md#b)'))
        self.assertEqual('[a](../../doc/docs/jobs.md)', self.correct('plugins/a/README.md', '[a](../../docs/jobs.md)'))

    def test_a_link_to_a_file_that_is_not_packaged_becomes_text(self):
        self.assertEqual('a (`plugin-sdk/python/tests` in the repository)', self.correct('sdk/python/README.md', '[a](tests)'))

    def test_links_that_work_are_unchanged(self):
        text = '[a](module.py) [b](https://docs.ceph.com/en/latest/) [c](#usage)'
        self.assertEqual(text, self.correct('examples/a/README.md', text))
