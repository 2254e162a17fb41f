"""Random changes to every map. A step is a command that must succeed, or 'kill DAEMON', 'start DAEMON' or 'restart MONITOR'."""
from random import Random
from typing import Iterator

from cluster import DAEMONS, METADATA_SERVERS, MONITORS

SURE = '--yes-i-really-mean-it'
VERY_SURE = '--yes-i-really-really-mean-it'


class Changes:
    """The steps of one round. Each method yields sequences whose order matters; different sequences are independent."""

    def __init__(self, random: Random, round_number: int, release: int, spare_address: str) -> None:
        self.random = random
        self.number = round_number
        self.release = release
        self.spare_address = spare_address

    def steps(self) -> Iterator[str]:
        sequences = [*self.pools(), *self.osds(), *self.crush(), *self.file_systems(), *self.other_maps(), *self.failures()]
        if self.release >= 20:
            sequences += self.later_releases()
        while sequences := [sequence for sequence in sequences if sequence]:
            yield self.random.choices(sequences, [len(sequence) for sequence in sequences])[0].pop(0)

    def last_steps(self) -> list[str]:
        """The export happens in the middle of these failovers."""
        return [f'kill {self.random.choice(METADATA_SERVERS)}', 'mds fail cephfs:0', 'mgr fail', f'osd down {self.osd()}']

    def pools(self) -> Iterator[list[str]]:
        pool = f'plain{self.number}'
        yield [
            f'osd pool create {pool} 2', f'osd pool application enable {pool} rbd', f'osd pool mksnap {pool} first',
            f'osd pool set {pool} size {self.pick(2, 3)}', f'osd pool set-quota {pool} max_objects {self.count()}',
            f'osd pool set {pool} compression_mode {self.pick("none", "passive", "force")}',
            *self.some(f'osd pool rmsnap {pool} first', f'osd pool rename {pool} {pool}x', f'osd pool rm {pool}x {pool}x {VERY_SURE}'),
        ]
        pool = f'coded{self.number}'
        flags = ['allow_ec_overwrites', 'allow_ec_optimizations'] if self.release >= 20 else ['allow_ec_overwrites']
        yield [
            f'osd erasure-code-profile set {pool} k=2 m=1 crush-failure-domain=osd', f'osd pool create {pool} 2 2 erasure {pool}',
            *(f'osd pool set {pool} {flag} true' for flag in flags),
        ]
        base, cache = f'base{self.number}', f'cache{self.number}'
        yield [
            f'osd pool create {base} 1', f'osd pool create {cache} 1', f'osd tier add {base} {cache}',
            *self.some(f'osd pool set {cache} hit_set_type bloom', f'osd tier rm {base} {cache}'),
        ]
        yield [f'osd pool set data pg_num {2 + self.number}']

    def osds(self) -> Iterator[list[str]]:
        osd = self.osd()
        first, second = self.random.sample(range(3), 2)
        yield [f'osd out {osd}', f'osd in {osd}', f'osd pg-upmap 1.0 {first} {second}', *self.some('osd rm-pg-upmap 1.0')]
        yield [f'osd pg-temp 2.0 {first} {second}', f'osd down {self.osd()}']
        yield [f'osd primary-affinity {self.osd()} {self.pick(0.25, 0.5, 1)}', f'osd set-nearfull-ratio {self.pick(0.75, 0.8)}']
        flag = self.pick('noout', 'noscrub', 'nodeep-scrub', 'nosnaptrim')
        yield [f'osd set {flag}', f'osd set-group noout osd.{osd}', *self.some(f'osd unset {flag}', f'osd unset-group noout osd.{osd}')]
        address = f'192.0.2.1:0/{self.count()}'
        yield [f'osd blocklist add {address}', *self.some(f'osd blocklist rm {address}')]
        yield ['osd blocklist range add 198.51.100.0/24', *self.some('osd blocklist range rm 198.51.100.0/24')]
        spare = 2 + self.number
        yield [f'osd new 00000000-0000-0000-0000-{spare:012} {spare}', *self.some(f'osd purge-actual {spare} {SURE}')]

    def crush(self) -> Iterator[list[str]]:
        rack = f'rack{self.number}'
        yield [
            f'osd crush add-bucket {rack} rack', f'osd crush move {rack} root=default',
            *self.some(f'osd crush rename-bucket {rack} {rack}x', f'osd crush rm {rack}x'),
        ]
        osd, name = self.osd(), f'class{self.number}'
        yield [
            f'osd crush class create {name}', f'osd crush rule create-replicated {name} default osd',
            *self.some(f'osd crush rule rm {name}', f'osd crush class rm {name}'),
        ]
        yield [
            f'osd crush reweight osd.{osd} {self.pick(0.002, 0.003)}', 'osd crush weight-set create-compat',
            f'osd crush weight-set reweight-compat osd.{osd} 0.0025', *self.some('osd crush weight-set rm-compat'),
        ]

    def file_systems(self) -> Iterator[list[str]]:
        name = f'fs{self.number}'
        yield [
            f'osd pool create {name}meta 1', f'osd pool create {name}data 1', f'fs new {name} {name}meta {name}data',
            f'fs set {name} session_timeout {self.pick(40, 90)}', f'fs required_client_features {name} add reply_encoding',
            f'fs mirror enable {name}', *self.some(f'fs set-default {name}', f'fs fail {name}', f'fs rm {name} {SURE}'),
        ]
        yield ['fs set cephfs max_mds 2', *self.some('fs set cephfs max_mds 1')]
        yield ['fs set cephfs allow_standby_replay true', *self.some('fs set cephfs allow_standby_replay false')]
        pool = f'extra{self.number}'
        yield [f'osd pool create {pool} 1', f'fs add_data_pool cephfs {pool}', *self.some(f'fs rm_data_pool cephfs {pool}')]
        yield ['mds fail cephfs:0']

    def other_maps(self) -> Iterator[list[str]]:
        yield [f'mon add spare {self.spare_address}', 'mon rm spare']
        yield [f'mon set-weight {name[4:]} {self.count()}' for name in MONITORS]
        yield [f'mon set election_strategy {self.pick("classic", "disallow")}']
        yield ['mgr module enable iostat --force', *self.some('mgr module disable iostat')]
        user = f'client.user{self.number}'
        yield [f'auth add {user} mon "allow r"', *self.some(f'auth caps {user} mon "profile rbd"', f'auth rm {user}')]
        who = self.pick('global', 'osd', 'osd.1', 'osd/class:ssd')
        yield [f'config set {who} osd_max_scrubs {self.count()}', *self.some(f'config rm {who} osd_max_scrubs')]
        yield [f'config-key set key{self.number} {self.count()}', *self.some(f'config-key rm key{self.number}')]
        yield [f'health mute CHECK_{self.number} --sticky', *self.some(f'health unmute CHECK_{self.number}')]

    def later_releases(self) -> Iterator[list[str]]:
        user = f'client.rotated{self.number}'
        yield [f'auth add {user} mon "allow r"', f'auth get-or-create-pending {user}', *self.some(f'auth commit-pending {user}')]
        yield [f'osd pool set data read_ratio {self.pick(30, 70)}', f'osd pool set data pct_update_delay {self.count()}']
        yield [f'fs set cephfs max_xattr_size {65536 + self.count()}', f'fs set cephfs bal_rank_mask {self.pick("0x1", "0x3")}']
        yield [f'fs set cephfs balance_automate {self.pick("true", "false")}']
        name = f'renamed{self.number}'
        yield [
            f'osd pool create {name}meta 1', f'osd pool create {name}data 1', f'fs new {name} {name}meta {name}data',
            f'fs fail {name}', f'fs set {name} refuse_client_session true', f'fs rename {name} {name}x {SURE}',
        ]
        yield ['mgr set down true', 'mgr set down false']
        yield [f'mgr module force disable crash {SURE}', *self.some('mgr module enable crash')]

    def failures(self) -> Iterator[list[str]]:
        for kind in ('osd', 'mgr', 'mds', 'mds'):
            daemon = self.random.choice([name for name in DAEMONS if name.startswith(kind)])
            yield [f'kill {daemon}', f'start {daemon}']
        yield [f'restart {self.random.choice(MONITORS)}']

    def some(self, *steps: str) -> tuple[str, ...]:
        return steps[:self.random.randint(0, len(steps))]

    def pick(self, *choices: object) -> object:
        return self.random.choice(choices)

    def osd(self) -> int:
        return self.random.randrange(3)

    def count(self) -> int:
        return self.random.randint(1, 1000)
