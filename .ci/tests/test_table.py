"""The table of steps is consistent with the repository."""
import os
import shutil
import unittest
from pathlib import Path

from qualification import ROOT, campaign, checkout, dotnet_steps, gate, suite_steps, toolchains
from qualification.context import Context
from qualification.needs import NEEDS
from qualification.step import Group, Selection, Step


@unittest.skipUnless(shutil.which('git'), 'needs git')
class TableTests(unittest.TestCase):
    @classmethod
    def setUpClass(cls) -> None:
        cls.steps = [dotnet_steps.BUILD]
        context = Context(ROOT, 'revision', Path('/results'), 1)
        cls.gate = [row for row in gate.rows(context) if isinstance(row, Step)]
        for row in campaign.rows(context):
            if not isinstance(row, Group):
                cls.steps.append(row)
            elif not row.after:
                cls.steps += row.expand()

    def test_step_names_are_unique(self) -> None:
        for steps in (self.steps, self.gate):
            names = [step.name for step in steps]
            self.assertCountEqual(set(names), names)

    def test_the_gate_starts_with_ci(self) -> None:
        self.assertEqual(['module-versions', 'ci'], [step.name for step in self.gate if step.is_early])

    def test_the_gate_replays_every_stored_history(self) -> None:
        histories = {str(path.relative_to(ROOT)) for path in ROOT.glob('tests/thrasher/histories/*')}
        self.assertEqual(set(), histories - {word for step in self.gate for word in step.command})

    def test_the_gate_upgrades_from_every_release(self) -> None:
        versions = {step.name.split('/')[1] for step in self.gate if step.name.startswith('upgrade/')}
        self.assertEqual(set(checkout.releases()), versions)

    def test_only_the_newest_release_runs_next_to_this_build(self) -> None:
        mixed = ('rolling.sh', 'mixed-versions.sh', 'newer-sdk.sh')
        for steps in (self.steps, self.gate):
            versions = [step.name.split('/')[1] for step in steps if Path(step.command[0]).name in mixed]
            self.assertEqual([list(checkout.releases())[-1]] * len(mixed), versions)

    def test_the_compatibility_page_has_the_versions_of_the_matrix(self) -> None:
        packages = {'Python': 'python', 'Node.js': 'nodejs', 'glibc': 'sysroot_linux-64', 'OpenSSL': 'openssl', 'libstdc++': 'libstdcxx-ng'}
        page = (ROOT / 'docs/reference/compatibility.md').read_text(encoding='utf-8')
        section = page.partition('### Tested versions\n')[2].partition('\n#')[0]
        header, *rows = ([cell.strip(' `') for cell in line.split('|')[1:-2]] for line in section.splitlines() if line.startswith('| '))

        documented = {name: {packages[title]: cell for title, cell in zip(header[1:], cells) if cell} for name, *cells in rows}

        self.assertEqual(toolchains.MATRIX, documented)

    def test_the_gate_has_steps_in_every_environment_of_conda_forge(self) -> None:
        used = {need for step in self.gate for need in step.needs if Selection([need]).includes(step)}
        self.assertEqual(set(), set(toolchains.ENVIRONMENTS) - used)

    def test_the_classes_of_the_gate_have_full_tier_tests(self) -> None:
        for project, names in gate.CLASSES.items():
            for name in names:
                path = ROOT / f'tests/MgrPlatform.{project}.Tests' / name
                sources = list(path.glob('*.cs')) or [path.with_suffix('.cs')]
                self.assertTrue(any('"matrix' in source.read_text() for source in sources), name)

    def test_the_gate_runs_every_project_with_tests_that_ci_leaves_to_it(self) -> None:
        marked = [path for path in ROOT.glob('tests/*.Tests/**/*.cs') if '"tier", "gate"' in path.read_text(encoding='utf-8')]
        projects = {path.relative_to(ROOT).parts[1] for path in marked}
        self.assertEqual(projects, {f'MgrPlatform.{project}.Tests' for project in gate.GATE_TIER})

    def test_every_need_is_defined(self) -> None:
        lists = [dotnet_steps.NEEDS, *dotnet_steps.BY_METHOD.values(), *(step.needs for step in self.steps + self.gate)]
        self.assertEqual(set(), set().union(*lists) - set(NEEDS))

    def test_the_script_of_every_step_is_executable(self) -> None:
        programs = {step.command[0] for step in self.steps + self.gate}
        self.assertEqual([], [name for name in programs if '/' in name and not os.access(ROOT / name, os.X_OK)])

    def test_the_classes_and_suites_with_special_rules_exist(self) -> None:
        classes = {path.stem for path in ROOT.glob('tests/*.Tests/**/*.cs')}
        folders = {folder for folder, _ in suite_steps.find_suites()}

        self.assertEqual(set(), {*dotnet_steps.BY_METHOD, dotnet_steps.SUITE_WRAPPER.split('.')[-1]} - classes)
        self.assertEqual(set(), {*suite_steps.BY_CLASS, *suite_steps.NEEDS, *suite_steps.STANDALONE} - folders)

    def test_the_slow_disk_incidents_are_a_step_that_needs_clang(self) -> None:
        step, = filter(Selection(['python/plugins/diagnose/test_slow/SlowTests']).includes, self.steps)
        self.assertIn('clang', step.needs)

    def test_each_step_is_in_exactly_one_shard(self) -> None:
        shared = [step for number in (1, 2, 3) for step in Selection(shard=(number, 3)).share_of(self.steps)]
        self.assertCountEqual(self.steps, shared)

    def test_each_method_of_a_project_is_in_exactly_one_step(self) -> None:
        full = ['P.Tests.Dir.Long.a', 'P.Tests.MigrationTests.b']
        others = ['P.Tests.Quick.c', 'P.Tests.Dir.Long.d', 'P.Tests.MigrationTests.e']

        steps = dotnet_steps.divide(Step('P', [], 1), full + others, full)

        self.assertEqual({
            'P/other': f'!~P.Tests.Dir.Long.&!~P.Tests.MigrationTests.&!~{dotnet_steps.SUITE_WRAPPER}.',
            'P/Dir/Long': '~P.Tests.Dir.Long.',
            'P/MigrationTests/b': '=P.Tests.MigrationTests.b',
            'P/MigrationTests/e': '=P.Tests.MigrationTests.e',
        }, {step.name: step.command[-1].replace('FullyQualifiedName', '') for step in steps})
