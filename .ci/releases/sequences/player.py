"""Runs sequences on one build, and notes the outcome of each step."""
import json
import shlex
import time
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path
from queue import SimpleQueue
from typing import Any, Callable, Optional

from .. import cluster
from . import packages
from .client import Client, Reply
from .steps import Outcome, Sequence, Step

OWN_SECTION = 'mgr.x'
# A state counts as settled when it is the same after this time.
QUIET_S = 0.4
SETTLE_TIMEOUT_S = 90
PASSING_STATES = ('starting', 'warm', 'draining')


class Player:
    def __init__(self, dev: cluster.Cluster, client: Client, sequence: Sequence) -> None:
        self.dev = dev
        self.client = client
        self.sequence = sequence
        self.module = sequence.module
        self.backup = dev.folder / f'{self.module}.json'
        # The text of each step's reply, for a report.
        self.replies: list[str] = []

    def play(self) -> list[Outcome]:
        outcomes: list[Outcome] = []
        for step in self.sequence.steps:
            reply = self.perform(step, outcomes[-1] if outcomes else Outcome())
            self.replies.append(reply.text)
            exported = self.read_export() if step.action == 'export' and reply.result == 'OK' else None
            outcomes.append(replace(self.settle(), result=reply.result, exported=exported))

        # Every module that is left would slow the later sequences down.
        for action in ('disable', 'remove', 'purge'):
            self.perform(Step(action), Outcome())
        return outcomes

    def perform(self, step: Step, before: Outcome) -> Reply:
        if step.action == 'apply':
            return self.apply(step)
        if races_with_restarts(step, before):
            return Reply('skipped', '')
        replies = [self.client.send(command) for command in self.commands(step)]
        return next((reply for reply in replies if reply.result != 'OK'), replies[-1])

    def commands(self, step: Step) -> list[str]:
        name, flags = self.module, ' '.join(step.flags)
        if step.action == 'write':
            return [f'{name} put {key} {value}' for key, value in step.values.items()]
        if step.action in ('config', 'override'):
            section = 'mgr' if step.action == 'config' else OWN_SECTION
            # Without --force, the result would depend on when the monitors learn of the module.
            return [f'config set {section} mgr/{name}/{key} {value} --force' if value else f'config rm {section} mgr/{name}/{key}'
                    for key, value in step.values.items()]
        if step.package:
            options = ' '.join(f'--option {key}={value}' if value else f'--reset-option {key}' for key, value in step.values.items())
            file = packages.write(name, step.package, self.dev.folder).name
            return [f'module {step.action} {name if step.action == "upgrade" else ""} -i {file} {flags} {options}']
        special = {
            'enable': f'mgr module enable {name} --force',
            'disable': f'mgr module disable {name}',
            'purge': f'module purge {name} --yes-i-really-mean-it',
            'export': f'module export {name} -o {self.backup.name} {flags}',
            'import': f'module import {name} -i {self.backup.name} {flags}',
        }
        return [special.get(step.action, f'module {step.action} {name} {flags}')]

    def apply(self, step: Step) -> Reply:
        assert step.package
        package = packages.write(self.module, step.package, self.dev.folder)
        entry = ', '.join([f'file: {package.name}', *step.flags, f'options: {json.dumps(step.values)}'])
        file = self.dev.folder / f'{self.module}.yaml'
        file.write_text(f'format: 1\nmodules:\n  {self.module}: {{{entry}}}\n', encoding='utf-8')
        done = self.dev.run(f'mgrp module apply --dir cluster {shlex.quote(file.name)}')
        return Reply(str(done.exit_code) if done.exit_code else 'OK', '\n'.join([*done.output, done.errors]))

    def read_export(self) -> str:
        export = json.loads(self.backup.read_text(encoding='utf-8'))
        return json.dumps([export['store_version'], export.get('migrating_from'), export['values']], sort_keys=True)

    def settle(self) -> Outcome:
        deadline = time.monotonic() + SETTLE_TIMEOUT_S
        last = None
        while time.monotonic() < deadline:
            now = self.observe()
            if now is not None and now == last:
                return now
            last = now
            time.sleep(QUIET_S)
        raise RuntimeError(f'{self.module} does not settle: {self.client.send(f"module info {self.module} -f json").text}')

    def observe(self) -> Optional[Outcome]:
        """Returns None while the module is starting or stopping."""
        reply = self.client.send(f'module info {self.module} -f json')
        if reply.result not in ('OK', 'ENOENT'):
            return None
        info = decode(reply.text) if reply.result == 'OK' else {}
        package, state, is_enabled = info.get('package') or {}, info.get('state'), bool(info.get('enabled'))
        if package.get('watched') or state in PASSING_STATES or (state == 'running' and not is_enabled):
            return None
        if is_enabled and package and state in ('disabled', 'discovered', 'stopped') and not info['reason']:
            return None
        shown = self.client.send(f'{self.module} show') if state == 'running' else None
        if shown and shown.result != 'OK':
            return None

        prefix = f'mgr/{self.module}/'
        rows = [row for row in self.query('config dump -f json') if row['name'].startswith(prefix)]
        options, overrides = ({row['name'].removeprefix(prefix): row['value'] for row in rows if row['section'] == section}
                              for section in ('mgr', OWN_SECTION))
        data = {key.removeprefix(prefix): value for key, value in self.query(f'config-key dump {prefix}').items()}
        if not info:
            # The data of a removed module keeps its version, which no command shows.
            key = f'mgr/.store-versions/{self.module}'
            record = json.loads(self.query(f'config-key dump {key}').get(key, '{}'))
            info = {'store_version': record.get('version', 1), 'store_migrating_from': record.get('migrating_from')}
        return Outcome(version=package.get('version'), previous_version=package.get('previous_version'), is_enabled=is_enabled,
                       store_version=info.get('store_version', 1), migrating_from=info.get('store_migrating_from'),
                       options=options, overrides=overrides, data=data, serving=shown.text if shown else None)

    def query(self, command: str) -> Any:
        return decode(self.client.require(command))


def races_with_restarts(step: Step, before: Outcome) -> bool:
    """A module that fails runs for a moment at each restart, and in every release these steps have another result in that moment."""
    if before.serving is not None:
        return False
    # Without a watch, a package that does not load is undone only if the old code is running.
    is_unwatched_failure = step.package is not None and step.package.fault == 'load' and '--watch-seconds 0' in step.flags
    return step.action == 'write' or (is_unwatched_failure and before.is_enabled)


def decode(text: str) -> Any:
    """A status message may follow the JSON."""
    return json.JSONDecoder().raw_decode(text)[0]


def play_all(mgrp: Path, sequences: list[Sequence], jobs: int, on_done: Callable[[Sequence, list[Outcome], list[str]], None]) -> None:
    """Runs the sequences in one dev cluster, each with its own module. `on_done` also gets the text of each reply."""
    with cluster.start(mgrp, '--mgrs', '1', '--osds', '0') as dev:
        clients = [Client(dev) for _ in range(min(jobs, len(sequences)))]
        idle: SimpleQueue[Client] = SimpleQueue()
        for client in clients:
            idle.put(client)

        def play(sequence: Sequence) -> None:
            player = Player(dev, idle.get(), sequence)
            try:
                on_done(sequence, player.play(), player.replies)
            finally:
                idle.put(player.client)

        try:
            with ThreadPoolExecutor(max_workers=jobs) as pool:
                list(pool.map(play, sequences))
        finally:
            for client in clients:
                client.close()
