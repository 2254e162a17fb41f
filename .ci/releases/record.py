"""Has a release build its packages, fill their stores and produce the replies that later builds must repeat."""
import shutil
from dataclasses import replace
from pathlib import Path

from . import SOURCES, cluster, names, replay, session

# The files that only the newest release needs. The other files of a release are its stored data.
PROGRAM_FILES = [replay.SESSION, names.FILE, 'bundled-names.txt', 'checkout.tar.gz']


def read_steps(name: str) -> list[session.Step]:
    return session.parse((SOURCES / name).read_text(encoding='utf-8'))


def prepare(mgrp: Path, out: Path) -> None:
    with cluster.start(mgrp) as dev:
        dev.copy_sources()
        for step in read_steps('prepare.session'):
            dev.require(step.command)
        shutil.copytree(dev.folder / 'out', out)


def record(mgrp: Path, version: str, out: Path) -> None:
    prepare(mgrp, out)
    lines = [f'# Recorded from mgrp {version} by .ci/add-release.', '']
    failures = []
    for step, result in replay.run(mgrp, out, read_steps(replay.SESSION)):
        lines += [*step.comments, *session.render(replace(step, output=result.output))]
        if result.exit_code:
            failures.append(replay.describe(step, result))
    if failures:
        raise RuntimeError('\n'.join([f'these steps fail in {version}:', *failures]))
    (out / replay.SESSION).write_text('\n'.join(lines) + '\n', encoding='utf-8')

    if differences := replay.differences(mgrp, out):
        raise RuntimeError('\n'.join([f'{version} does not repeat its own output:', *differences]))


def keep_only_data(release: Path) -> None:
    for name in PROGRAM_FILES:
        (release / name).unlink(missing_ok=True)
