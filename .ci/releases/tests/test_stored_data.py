"""The mgrp in the variable MGRP opens the packages, the store and the recording of a release: all in the full tier, else the newest."""
import json
import os
import shlex
import shutil
import tempfile
import unittest
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from releases import cluster, folders

MODULES = ['replay_py', 'replay_js', 'replay_cs']
# The assembly of 0.6.0 has that SDK, and the manifests of 0.8.0 name a level up to 0.8. Every other package must run.
REFUSED = {'0.6.0': ['replay_cs'], '0.8.0': [*MODULES, 'replay_lib', 'replay_own']}
REMEDY = 'mgrp module pack'
STORED_VALUES = {
    'replay_py': '["plain text",{"days":30,"pools":["rbd"]},null] 200',
    'replay_js': '["plain text",{"days":30,"since":"1970-01-01T00:00:00.000Z"},null] 200',
    # The converter of this duration changes only its unit, so a value that is read in the wrong form has another length.
    'replay_cs': '["plain text","30.00:00:00",["owner"],null] 200',
}
OPTIONS = '[120,1024,"example-token"] 200'
RECORDED_OSD = {'up': 1, 'store': 'memstore', 'host': 'node-002', 'verdict': 'unsafe'}
JOB_MESSAGES = ['replay_cs: resumed with 30.00:00:00', 'replay_js: resumed with 1', 'replay_py: resumed with 1']


def stored_keys(release: Path, module: str) -> dict[str, str]:
    commands = map(shlex.split, (release / 'store.txt').read_text(encoding='utf-8').splitlines())
    prefix = f'mgr/{module}/'
    return {key.removeprefix(prefix): value for tool, _, key, value, *_ in commands if tool == 'config-key' and key.startswith(prefix)}


@unittest.skipUnless(os.environ.get('MGRP'), 'set MGRP to the mgrp to test')
@unittest.skipUnless(shutil.which('curl') and shutil.which('jq'), 'needs curl and jq')
class StoredDataTests(unittest.TestCase):
    def test_the_data_of_each_release_opens(self) -> None:
        self.assertEqual('0.6.0', folders()[0].name)
        releases = folders() if os.environ.get('MGRP_TESTS') == 'full' else folders()[-1:]
        mgrp = Path(os.environ['MGRP'])
        with tempfile.TemporaryDirectory(prefix='mgrp-packages-') as folder, ThreadPoolExecutor(max_workers=2) as pool:
            author = cluster.Cluster(mgrp, Path(folder))
            author.copy_sources()
            for module in MODULES:
                author.require(f'sed -i s/1.0.0/2.0.0/ sources/{module}/plugin.json; mgrp module pack --no-check sources/{module}')
            checks = {release.name: pool.submit(self.check_release, mgrp, release, author.folder) for release in releases}
            for version, check in checks.items():
                with self.subTest(version):
                    check.result()

    def check_release(self, mgrp: Path, release: Path, author: Path) -> None:
        refused = REFUSED.get(release.name, [])
        installed = [package.name.partition('-')[0] for package in release.glob('replay_*.mgrp')]
        with cluster.start(mgrp) as dev:
            dev.restore(release)
            dev.require(f'soon are_running {len(installed) - len(refused)}')
            for module in refused:
                dev.require(f"soon says '{REMEDY}' api module/{module} -f")
                dev.require(f"api module/{module} -f | jq -e '.works == false'")
            for module in MODULES:
                self.check_export(dev, release, module)
                if module not in refused:
                    self.check_values(dev, module)

            for module in MODULES:
                dev.require(f'ceph module upgrade {module} --grant --watch-seconds 0 -i {author}/{module}-2.0.0.mgrp')
                self.check_values(dev, module)
            self.check_schedules_and_jobs(dev)
            self.check_recording(dev, author / 'sources/replay_py')
            dev.require("says 'Name: *spool' mgrp module show spool-1.0.0.mgrp")

    def check_export(self, dev: cluster.Cluster, release: Path, module: str) -> None:
        expected = stored_keys(release, module)
        self.assertIn('policy', expected)
        self.assertEqual(expected, json.loads(''.join(dev.require(f'ceph module export {module}')))['values'], module)

    def check_values(self, dev: cluster.Cluster, module: str) -> None:
        self.assertEqual([STORED_VALUES[module], OPTIONS], dev.require(f'route {module} /stored; route {module} /options'))

    def check_schedules_and_jobs(self, dev: cluster.Cluster) -> None:
        states = dev.require("""send 'module schedule ls' | jq -r '.[] | select(.module | test("replay_")).state'""")
        self.assertEqual(['paused'] * len(MODULES), states)
        dev.require("each 'module job resume @ count/a'; soon jobs_are 'done'")
        self.assertEqual(JOB_MESSAGES, dev.require(r"""send 'module job ls' | jq -r '.[] | "\(.module): \(.message)"'"""))

    def check_recording(self, dev: cluster.Cluster, module: Path) -> None:
        request = json.dumps({'call': 'request', 'method': 'GET', 'path': '/osds/1'})
        _, reply = dev.require(f"mgrp module test-cluster {module} --from recording.snapshot <<< '{request}'")
        self.assertEqual(RECORDED_OSD, json.loads(json.loads(reply)['result']['text']))
