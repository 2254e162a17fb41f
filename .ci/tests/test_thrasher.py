"""The rules by which the programs in tests/thrasher pass or fail. These tests need no Ceph."""
import io
import json
import os
import sys
import tempfile
import unittest
from contextlib import redirect_stdout
from pathlib import Path

sys.path.append(str(Path(__file__).resolve().parents[2] / 'tests'))

from thrasher.crashes import MAX_PER_DAEMON, CephCrashes, Crash  # noqa: E402
from thrasher.daemons import Daemons  # noqa: E402
from thrasher.judge import copies, results, space  # noqa: E402
from thrasher.judge.state import State  # noqa: E402

SPLIT = """\
./src/osd/OSD.cc: In function 'void OSDShard::register_and_wake_split_child(PG*)' thread 7f5e4f7fe6c0
./src/osd/OSD.cc: 10898: FAILED ceph_assert(p != pg_slots.end())
 ceph version 16.2.15 (618f4408) pacific (stable)
"""
STARTUP_RACE = """\
*** Caught signal (Segmentation fault) **
 in thread 7f23ef40d6c0 thread_name:msgr-worker-0
 ceph version 20.2.4 (7f793731) tentacle (stable - RelWithDebInfo)
 1: /lib/x86_64-linux-gnu/libc.so.6(+0x406b0) [0x7f23f0d346b0]
 2: (ProtocolV2::handle_auth_request(ceph::buffer::v15_2_0::list&)+0x40d) [0x7f23f1b5882d]
"""
UNKNOWN = SPLIT.replace('p != pg_slots.end()', 'slot')


def accept(crashes, daemon, output):
    with redirect_stdout(io.StringIO()) as printed:
        return crashes.accept(Crash(daemon, -6, output)), printed.getvalue()


class CrashTests(unittest.TestCase):
    def test_a_known_crash_is_reported_in_one_line(self):
        for daemon, output, function in ('osd.1', SPLIT, 'wake_split_child'), ('mds.m', STARTUP_RACE, 'handle_auth_request'):
            is_accepted, printed = accept(CephCrashes(), daemon, output)
            self.assertTrue(is_accepted)
            self.assertRegex(printed, rf"\ACeph's own crash: {daemon} .*{function}.*\n\Z")

    def test_every_part_of_a_signature_must_match(self):
        for daemon, output in [
            ('mon.a', SPLIT),
            ('osd.1', SPLIT.replace('16.2.15', '20.2.4')),
            ('osd.1', SPLIT.replace('register_and_wake_split_child', 'consume_map')),
            ('osd.1', UNKNOWN),
            ('osd.1', UNKNOWN + SPLIT),
            ('osd.1', ''),
            ('mds.m', STARTUP_RACE.replace(' 2: ', ' 2: (Other::call()+0x1)\n 3: ')),
        ]:
            with self.subTest(daemon=daemon, output=output):
                self.assertEqual((False, ''), accept(CephCrashes(), daemon, output))

    def test_a_control_excuses_only_its_own_unplanned_crashes(self):
        crashes = CephCrashes()
        crashes.is_control = True
        self.assertTrue(accept(crashes, 'osd.1', UNKNOWN)[0])
        self.assertFalse(accept(crashes, 'osd.1', 'cannot bind')[0])
        self.assertFalse(accept(crashes, 'mds.m', SPLIT.replace('p != pg_slots.end()', 'mds_kill_link_at != 3'))[0])

        crashes.is_control = False
        self.assertTrue(accept(crashes, 'osd.2', UNKNOWN)[0])
        self.assertFalse(accept(crashes, 'mds.m', UNKNOWN)[0])

    def test_a_daemon_is_restarted_after_a_known_crash_until_it_loops(self):
        self.assertEqual(MAX_PER_DAEMON, self.count_restarts(SPLIT))

    def test_an_unknown_crash_fails_at_once(self):
        self.assertEqual(0, self.count_restarts(UNKNOWN))

    def count_restarts(self, output):
        with tempfile.TemporaryDirectory() as folder, redirect_stdout(io.StringIO()):
            daemons = Daemons(Path(folder), {}, lambda _: ['/bin/sh', '-c', 'printf %s "$0"; exit 1', output])
            self.addCleanup(daemons.close)
            daemons.start('osd.0')
            with self.assertRaisesRegex(Crash, 'osd.0 crashed with status 1'):
                for restarts in range(2 * MAX_PER_DAEMON):
                    os.waitid(os.P_PID, daemons.pids()['osd.0'], os.WEXITED | os.WNOWAIT)
                    daemons.check()
            return restarts


def disk(collection, names, **fields):
    return copies.parse_listing('\n'.join(json.dumps([collection, {'oid': name, **fields}]) for name in names))


def count(*disks):
    return copies.count_complete({copies.Object('1.0', name) for name in 'ab'}, list(disks))['1.0']


class CopyTests(unittest.TestCase):
    def test_a_replica_is_complete_only_with_every_object(self):
        self.assertEqual(2, count(disk('1.0', 'ab'), disk('1.0', 'abc'), disk('1.0', 'a'), disk('1.0', 'b'), disk('2.0', 'ab')))
        self.assertEqual(0, count())

    def test_a_shard_counts_once_and_an_old_version_does_not(self):
        self.assertEqual(2, count(disk('1.0s0', 'ab'), disk('1.0s0', 'ab'), disk('1.0s1', 'ab'), disk('1.0s2', 'ab', generation=3)))

    def test_an_object_needs_a_replica_or_two_different_shards(self):
        for collections, expected in ([], False), (['1.0'], True), (['1.0s1', '1.0s1'], False), (['1.0s0', '1.0s2'], True):
            disks = [disk(collection, 'a') for collection in collections]
            self.assertEqual(expected, copies.is_recoverable(copies.Object('1.0', 'a'), disks), collections)

    def test_only_a_loss_that_ends_below_min_size_is_harm(self):
        before = {'enough': 3, 'too few': 2, 'unchanged': 1, 'worse': 1}
        after = {'enough': 2, 'too few': 1, 'unchanged': 1, 'worse': 0}
        self.assertEqual({'too few': (2, 1), 'worse': (1, 0)}, copies.find_losses(before, after, dict.fromkeys(after, 2)))

    def test_lost_copies_count_in_both_directions(self):
        case = {'snapshot': '', 'cluster': '', 'stage': '', 'script': '', 'unhealthy': True, 'complete': True, 'reasons': []}
        for outcome, verdict, status in ('lost_copies', 'unsafe', 0), ('lost_copies', 'warning', 1), ('harmless', 'unsafe', 1):
            with self.subTest(outcome=outcome, verdict=verdict), redirect_stdout(io.StringIO()):
                self.assertEqual(status, results.report([{**case, 'outcome': outcome, 'verdict': verdict}], commands=1))


def state(up, flags='clean', pool_flags='full', acting=(0, 1)):
    pool = {'pool': 1, 'erasure_code_profile': '', 'flags_names': pool_flags}
    report = {'up': up, 'acting': acting, 'state': f'active+{flags}'}
    return State({'pools': [pool], 'osds': [{'osd': 9, 'state': ['full']}]}, {'1.0': report})


class SpaceTests(unittest.TestCase):
    def test_only_what_ceph_refuses_because_of_the_command_is_harm(self):
        over_quota = state([0, 1], pool_flags='full,full_quota')
        for before, after, is_harm in [
            (state([0, 1]), state([0, 2], 'backfill_toofull'), True),
            (state([0, 1]), state([0, 9], 'recovery_toofull'), True),
            (state([0, 9]), state([1, 9], 'recovery_toofull'), True),
            (state([0, 1]), state([0, 9], 'recovering'), False),
            (state([0, 9], 'backfill_toofull'), state([9, 1], 'backfill_toofull'), False),
            (state([2], 'backfill_toofull'), state([2, 9], 'backfill_toofull'), True),
            (state([2], 'backfill_toofull', acting=[0, 9]), state([2, 9], 'backfill_toofull'), False),
            (state([0, 1]), over_quota, True),
            (over_quota, over_quota, False),
        ]:
            with self.subTest(before=before, after=after):
                self.assertEqual({'1.0'} if is_harm else set(), space.refused_pgs(before, after))
