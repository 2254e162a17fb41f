"""Has a release build its packages, fill their stores and produce the replies that later builds must repeat."""
import shutil
from dataclasses import replace
from pathlib import Path

from . import cluster, replay, session


def read_steps(sources: Path, name: str) -> list[session.Step]:
    return session.parse((sources / name).read_text(encoding='utf-8'))


def prepare(mgrp: Path, version: str, sources: Path, out: Path) -> None:
    with cluster.start(mgrp) as dev:
        dev.environment['RELEASE'] = version
        # A copy outside the repository, so that MSBuild does not import today's Directory.* files.
        shutil.copytree(sources, dev.folder / 'sources')
        dev.require('chmod -R go-w sources')
        for step in read_steps(sources, 'prepare.session'):
            dev.require(step.command)
        shutil.copytree(dev.folder / 'out', out, dirs_exist_ok=True)


def record(mgrp: Path, version: str, sources: Path, out: Path) -> None:
    """A step that fails in the release becomes a comment, because no program of that release can rely on it."""
    prepare(mgrp, version, sources, out)
    lines = [f'# Recorded from mgrp {version} by .ci/add-release.', '']
    for step, result in replay.run(mgrp, out, read_steps(sources, replay.SESSION)):
        lines += step.comments
        if result.exit_code == 0:
            lines += session.render(replace(step, output=result.output))
        else:
            lines.append(f'# Fails in this release: {step.command.splitlines()[0]}')
            print(f'Left out, because it fails in {version}:\n{replay.describe(step, result)}\n', flush=True)
    (out / replay.SESSION).write_text('\n'.join(lines) + '\n', encoding='utf-8')

    if differences := replay.differences(mgrp, out):
        raise RuntimeError('\n'.join([f'{version} does not repeat its own output:', *differences]))
