"""No name of the newest release is removed."""
import re
import shutil
import subprocess
import unittest

from qualification import ROOT
from releases import names

# A page, a change to it, and a name that is then missing.
BREAKS = [
    ('python-sdk.md', '### `start_job`', '### `begin_job`', 'python mgrp.start_job'),
    ('python-sdk.md', '`fail_osd(osd', '`fail_osd(number', 'python mgrp_cluster.Cluster.fail_osd(1: osd)'),
    ('python-sdk.md', '`fail_osd(osd', '`fail_osd(host, osd', 'python mgrp_cluster.Cluster.fail_osd(1: osd)'),
    ('python-sdk.md', 'after_s:', 'delay:', 'python mgrp.JobStep.next(after_s=)'),
    ('javascript-sdk.md', '`sendCommand(', '`send(', 'javascript mgrp.Mgr.sendCommand'),
    ('javascript-sdk.md', 'afterSeconds?', 'delay?', 'javascript mgrp.JobStep.next {afterSeconds}'),
    ('javascript-sdk.md', " | 'millisecs'", '', "javascript mgrp.OptionType 'millisecs'"),
    ('mgrp.md', '## mgrp module sign', '## mgrp sign', 'cli mgrp module sign'),
    ('mgrp.md', '`-l, --lang', '`--lang', 'cli mgrp module new -l'),
    ('mgrp.md', '--watch-channel', '--channel', 'cli mgrp ceph --watch-channel'),
    ('cluster-commands.md', ' [--no-enable]', '', 'command module install: --no-enable'),
    ('manifest.md', '`cold`, `warm`,', '`cold`,', 'manifest standby = warm'),
]


class NameTests(unittest.TestCase):
    def test_every_released_name_still_exists(self) -> None:
        missing = sorted(names.frozen() - names.current())

        self.assertFalse(missing, 'these names are released; restore them, and run docs/reference/generate.sh')

    def test_a_removed_or_renamed_name_is_noticed(self) -> None:
        frozen = names.frozen()
        for page, old, new, name in BREAKS:
            def read_changed(path: str) -> str:
                return (ROOT / path).read_text(encoding='utf-8').replace(old, new) if path.endswith(page) else ''

            with self.subTest(new=new, name=name):
                self.assertTrue(name in frozen - names.read(read_changed))

    @unittest.skipUnless(shutil.which('node'), 'needs Node.js')
    def test_the_javascript_sdk_exports_its_declared_classes_and_functions(self) -> None:
        """The reference comes from the .d.ts files, which could keep a name that the code has lost."""
        page = (ROOT / 'docs/reference/javascript-sdk.md').read_text(encoding='utf-8')
        declared = {name for name, code in names.declarations(page) if re.match('(abstract class|class|function) ', code)}
        self.assertIn('mgrp.defineModule', declared)
        for kind, load in ('commonjs', 'require'), ('module', 'await import'):
            script = f'''
                for (const id of ['mgrp', 'mgrp/testing'])
                  for (const [name, value] of Object.entries({load}(id)))
                    if (value) console.log(id + '.' + name);'''
            command = ['node', f'--input-type={kind}', '-e', script]
            exported = subprocess.check_output(command, cwd=ROOT / 'plugin-sdk/javascript', text=True, timeout=60)
            self.assertEqual(set(), declared - set(exported.split()), kind)
