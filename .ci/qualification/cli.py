"""The command line of .ci/qualify and .ci/campaign."""
import argparse
import fcntl
import os
import random
import re
import signal
import subprocess
import sys
from pathlib import Path
from typing import Callable, Optional

from . import checkout, network, schedule, summary
from .context import Context, hash_packages
from .installer import Installer
from .journal import Journal
from .load import LoadLimit
from .runner import Runner
from .step import Group, Row, Selection, Step

Table = Callable[[Context], list[Row]]


def parse_shard(text: str) -> tuple[int, int]:
    match = re.fullmatch(r'(\d+)/(\d+)', text)
    if not match or not 1 <= int(match[1]) <= int(match[2]):
        raise argparse.ArgumentTypeError(f"'{text}' is not a shard such as 2/8")
    return int(match[1]), int(match[2])


def parse_options(fixed_seed: Optional[int]) -> argparse.Namespace:
    purpose = f"{sys.modules['__main__'].__doc__} A rerun on the same commit runs only the steps that have not passed."
    parser = argparse.ArgumentParser(description=purpose)
    parser.add_argument('steps', nargs='*', metavar='STEP', help='a step, or its name up to a slash; by default all')
    parser.add_argument('--list', action='store_true', help='print the steps with their limits, needs and results')
    parser.add_argument('--jobs', type=int, default=1, metavar='N', help='run up to N steps at a time; by default 1')
    parser.add_argument('--max-load', type=float, metavar='L', help='add no step while L threads are runnable or under 4 GiB are free')
    parser.add_argument('--again', action='store_true', help='also run the selected steps that have passed')
    parser.set_defaults(seed=fixed_seed, kind='campaign' if fixed_seed is None else 'gate')
    if fixed_seed is None:
        parser.add_argument('--seed', type=int, help="by default that of this commit's last result, or a new one")
    parser.add_argument('--packages', type=Path, metavar='DIR', help='test this output of packaging/build.sh')
    parser.add_argument('--shard', type=parse_shard, metavar='I/N', help='run every Nth step, starting with the Ith')
    parser.add_argument('--no-install', action='store_true', help='fail a step instead of installing what it needs')
    options = parser.parse_args()
    if options.jobs < 1:
        parser.error('--jobs must be at least 1')
    if options.jobs > 1 and not options.list and not network.can_isolate():
        parser.error('--jobs needs network namespaces; run it as root, or in a privileged container')
    if options.max_load is not None and not options.max_load > 0:
        parser.error('--max-load must be greater than 0')
    if options.seed is not None and not 0 <= options.seed <= 10**9:
        parser.error('--seed must be between 0 and 1000000000')
    if options.packages and not (options.packages / 'SHA256SUMS').is_file():
        parser.error(f'{options.packages} has no SHA256SUMS; name the output of packaging/build.sh')
    return options


def create_context(root: Path, options: argparse.Namespace) -> Context:
    revision = checkout.revision(root)
    name = f'{options.kind}-{revision}'
    packages = options.packages.resolve() if options.packages else None
    if packages:
        name += '-packages-' + hash_packages(packages)
    folder = root / 'artifacts/qualify' / name
    seed = options.seed
    if seed is None:
        # A failed step must not pass only because its rerun got another seed.
        results = Journal(folder).results
        seed = results[-1].seed if results else random.randrange(10**6)
    return Context(root, revision, folder, seed, packages)


def select(rows: list[Row], selection: Selection) -> list[Row]:
    if unmatched := selection.unmatched(rows):
        sys.exit(f"qualify: there is no step '{unmatched[0]}'; see --list")
    return list(filter(selection.includes, rows))


def expand(rows: list[Row], selection: Selection, is_built: Callable[[Step], bool]) -> list[Row]:
    """Replaces each selected group with its steps. A group remains if it is not built."""
    expanded: list[Row] = []
    for row in select(rows, selection):
        if isinstance(row, Group) and all(map(is_built, row.after)):
            steps = row.expand()
            if not steps:
                sys.exit(f'qualify: {row.name} has no tests')
            expanded += steps
        else:
            expanded.append(row)
    return select(expanded, selection)


def list_steps(rows: list[Row], selection: Selection, journal: Journal) -> None:
    rows = expand(rows, selection, lambda step: journal.has_passed(step.name))
    steps = [row for row in rows if isinstance(row, Step)]
    if selection.shard and len(steps) < len(rows):
        sys.exit('qualify: the shards depend on the list of tests, which is known after a run has built them')
    if selection.shard:
        rows = [*selection.share_of(steps)]
    for row in rows:
        if isinstance(row, Group):
            print(f'{row.name}/...: listed after a run has built the tests')
        else:
            print(f'{row.name}: {journal.describe(row.name)}; limit {row.minutes:g} min; needs {" ".join(row.needs) or "nothing"}')


def run_steps(rows: list[Row], selection: Selection, runner: Runner, again: bool, allows_retries: bool) -> bool:
    if again:
        select(rows, selection)  # It exits for a mistyped name.
        # This precedes the builds, which can be interrupted too.
        # No earlier result holds for packages that are built again.
        rebuilds = selection.includes_name('packages/build')
        runner.journal.mark_outdated(lambda name: rebuilds or selection.includes_name(name))
    if not selection.prefixes and not selection.shard:
        runner.run([row for row in rows if isinstance(row, Step) and row.is_early])
    rows = expand(rows, selection, runner.ensure)
    steps = selection.share_of([row for row in rows if isinstance(row, Step)])
    if not steps and all(runner.outcomes.values()):
        sys.exit('qualify: this shard has no steps; use fewer shards')
    if runner.jobs > 1:
        steps = schedule.longest_first(steps)
    runner.run(selection.ordered(steps))

    print('', *summary.lines(runner.journal, runner.outcomes), sep='\n')
    passed = sum(runner.outcomes.values())
    failed = len(runner.outcomes) - passed
    scope = 'selected steps' if selection.prefixes or selection.shard else 'all steps'
    retried = sum(any(attempt.failure for attempt in runner.journal.attempts(name)[:-1]) for name in runner.outcomes)
    print(f'{runner.context.revision}, {scope}: {passed} passed, {failed} failed, {retried} retried')
    return passed > 0 and failed == 0 and (allows_retries or retried == 0)


def qualify(root: Path, table: Table, options: argparse.Namespace) -> int:
    context = create_context(root, options)
    selection = Selection(options.steps, options.shard)
    if options.list:
        list_steps(table(context), selection, Journal(context.folder, context.seed))
        return 0

    is_gate = options.kind == 'gate'
    if is_gate and not options.steps and '-modified-' in context.revision:
        sys.exit("qualify: a release cannot have uncommitted changes; see 'git status'")

    context.create_folders()
    with (context.folder.parent / 'lock').open('w') as lock:
        try:
            fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit('qualify: another run is using this checkout; wait for it, because steps use fixed ports')
        print(f'Seed {context.seed}; results in {os.path.relpath(context.folder)}', flush=True)
        installer = None if options.no_install else Installer()
        load = LoadLimit(options.max_load) if options.max_load else None
        runner = Runner(context, installer, options.jobs, load)
        return 0 if run_steps(table(context), selection, runner, options.again, allows_retries=not is_gate) else 1


def main(root: Path, table: Table, fixed_seed: Optional[int]) -> int:
    # A shell starts background jobs with SIGINT ignored. Steps must not inherit that, because tests send it.
    signal.signal(signal.SIGINT, signal.default_int_handler)
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    is_under_nohup = signal.getsignal(signal.SIGHUP) == signal.SIG_IGN
    signal.signal(signal.SIGHUP, (lambda *_: None) if is_under_nohup else signal.default_int_handler)
    options = parse_options(fixed_seed)
    try:
        return qualify(root, table, options)
    except KeyboardInterrupt:
        command = 'the command without --again' if options.again else 'the same command'
        print(f'Interrupted. Run {command} to resume.', file=sys.stderr)
        return 130
    except (OSError, subprocess.SubprocessError) as error:
        sys.exit(f'qualify: {error}')
