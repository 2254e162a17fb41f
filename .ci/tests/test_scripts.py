"""Every script in tests/assets and tests/thrasher is named by a step or a test, directly or through another script."""
import os
import re
import shutil
import unittest
from pathlib import Path, PurePath

from qualification import ROOT, campaign, checkout, gate
from qualification.context import Context
from qualification.step import Step

# These record test data from Ceph, and check nothing.
RECORDERS = [
    'tests/assets/ceph-commands/record.py',
    'tests/assets/commands/erasure-profiles.py',
    'tests/assets/configuration/record.sh',
    'tests/assets/stores/record-ceph-mon.sh',
]
TEST = re.compile(r'tests/MgrPlatform\.[^/]*Test[^/]*/.*\.cs|(plugins|plugin-sdk)/.*/tests/.*\.py|\.ci/releases/.*\.py'
                  r'|tests/thrasher/mounting/.*\.py')
SCRIPT = re.compile(r'tests/assets/(.*\.sh|[^/]+/[^/]+\.py)')
COMMENT = re.compile(r'(^|\s)(#|///?) .*|\A(#!.*\n)?"""(?s:.*?)"""', re.MULTILINE)


def names(caller: PurePath, code: str, script: PurePath) -> bool:
    if f'{script.parent.name}/{script.name}' in code:
        return True
    if script.parent == caller.parent:
        pattern = rf'(?<![\w-]){re.escape(script.name)}\b|^(from|import) .*\b{re.escape(script.stem)}\b'
        return bool(re.search(pattern, code, re.MULTILINE))
    if script.parent == caller.parent.parent and f'/../{script.name}' in code:
        return True
    # A step may run all tests of a folder.
    if script.name.startswith('test_') and code.endswith(f'.ci/suite python {script.parent}'):
        return True
    if script.parent.name == 'cases':
        return script.parent.parent == caller.parent and '/cases"' in code
    # A test may add the folder to sys.path.
    if f'assets/{script.parent.name}' in code and f'\nfrom {script.stem} import ' in code:
        return True
    # A test may join the folder and the name.
    return f'"{script.name}"' in code or (f'assets/{script.parent.name}' in code and f'"{script.stem}"' in code)


def find_unnamed(callers: dict[str, str], scripts: dict[str, str]) -> list[str]:
    unnamed = {PurePath(name): text for name, text in scripts.items()}
    pending = [(PurePath(name), text) for name, text in callers.items()]
    while pending:
        caller, text = pending.pop()
        code = COMMENT.sub('', text)
        pending += [(script, unnamed.pop(script)) for script in list(unnamed) if names(caller, code, script)]
    return sorted(map(str, unnamed))


def is_script(name: str) -> bool:
    if name.startswith(('tests/assets/', 'tests/thrasher/')) and os.access(ROOT / name, os.X_OK):
        return True
    is_part_of_package = name.endswith('.py') and (ROOT / name).with_name('__init__.py').exists()
    return bool(SCRIPT.fullmatch(name)) and not is_part_of_package


@unittest.skipUnless(shutil.which('git'), 'needs git')
class ScriptTests(unittest.TestCase):
    def test_every_script_is_named_by_a_step_or_a_test(self) -> None:
        files = checkout.files()
        callers = {name: (ROOT / name).read_text() for name in files if TEST.fullmatch(name)}
        context = Context(ROOT, 'revision', Path('/results'), 1)
        for row in [*gate.rows(context), *campaign.rows(context)]:
            if isinstance(row, Step):
                callers[row.name] = ' '.join(map(str, row.command))
        scripts = {name: (ROOT / name).read_text() for name in files if is_script(name)}

        self.assertEqual(RECORDERS, find_unnamed(callers, scripts), 'add a step to .ci/qualification/campaign.py')

    def test_a_comment_or_a_script_that_nothing_runs_does_not_name_a_script(self) -> None:
        test = 'Run("tests/assets/a/used.sh"); // Like tests/assets/a/comment.sh.'
        scripts = {'a/used.sh': '. helper.sh', 'a/helper.sh': '', 'a/comment.sh': '. orphan.sh', 'a/orphan.sh': '', 'b/used.sh': ''}

        self.assertEqual(['a/comment.sh', 'a/orphan.sh', 'b/used.sh'], find_unnamed({'Tests.cs': test}, scripts))
