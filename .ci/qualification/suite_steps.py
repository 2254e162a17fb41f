"""The steps for the Python and Node.js tests of the SDKs, the bundled modules and .ci."""
import subprocess
from dataclasses import replace
from functools import partial
from pathlib import PurePath

from . import checkout
from .context import Context
from .step import Group, Row, Step, Uses

LANGUAGES = {'test_*.py': 'python', '*.test.*js': 'javascript', '*.test.ts': 'javascript'}
MINUTES = 45

# These suites start a Ceph cluster for each class, so each class is a step. The values are their needs.
BY_CLASS = {
    'plugins/checkup/tests': ['ceph16', 'ceph20', 'jq'],
    'plugins/diagnose/tests': ['ceph16', 'ceph20', 'jq', 'clang'],
    'plugins/volume_usage/tests': ['ceph16', 'ceph20', 'prometheus'],
}
NEEDS = {
    'plugin-sdk/python/tests': ['node', 'full', 'ceph18', 'ceph20'],
    '.ci/releases/tests': ['node', 'curl', 'jq'],
}
USES = {'plugin-sdk/python/tests': Uses.NETWORK, 'plugin-sdk/javascript/test': Uses.NETWORK}
# These suites do not start mgrp, so they do not wait for the packages.
STANDALONE = ('.ci/tests', 'plugins/fsstatus/tests', 'plugins/webhook/test')
BUILD_TYPESCRIPT = Step('build/typescript', ['plugin-sdk/javascript/vendor/build.sh'], 10, ['node'], is_resumable=False, uses=Uses.BUILD)


def find_suites() -> list[tuple[str, str]]:
    # ConsoleTests runs those of the frontend.
    paths = [PurePath(name) for name in checkout.files()
             if name.startswith(('.ci/', 'plugin-sdk/', 'plugins/')) and '/frontend/' not in name]
    return sorted({(str(path.parent), language)
                   for path in paths for pattern, language in LANGUAGES.items() if path.match(f'test*/{pattern}')})


def rows(context: Context, unpack: Step) -> list[Row]:
    result: list[Row] = []
    for folder, language in find_suites():
        name = f'{language}/{PurePath(folder).parent}'
        needs = BY_CLASS.get(folder) or NEEDS.get(folder) or (['node'] if language == 'javascript' else [])
        after = [] if folder in STANDALONE else [unpack]
        if language == 'javascript':
            after.append(BUILD_TYPESCRIPT)
        whole = Step(name, ['.ci/suite', language, folder], MINUTES, needs, after, uses=USES.get(folder, Uses.LOOPBACK))
        result.append(Group(name, partial(divide, context, whole)) if folder in BY_CLASS else whole)
    return result


def divide(context: Context, whole: Step) -> list[Step]:
    classes = subprocess.check_output([*whole.command, '--list'], cwd=context.root, env=context.environment(), text=True, timeout=300)
    return [replace(whole, name=f'{whole.name}/{name.replace(".", "/")}', command=[*whole.command, '--class', name])
            for name in classes.split()]
