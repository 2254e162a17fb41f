"""The accepted differences from the releases. docs/reference/compatibility.md shows the same list."""
from dataclasses import asdict, dataclass, replace
from typing import Callable, Mapping, Optional

from .steps import Outcome, Package, Step


@dataclass(frozen=True)
class Case:
    """A step after which the release has the outcome `old`, and this build has `new`."""
    release: str
    # The steps up to this one.
    steps: list[Step]
    # The state before each of these steps.
    history: list[Outcome]
    old: Outcome
    new: Outcome

    @property
    def step(self) -> Step:
        return self.steps[-1]

    @property
    def before(self) -> Outcome:
        return self.history[-1]

    @property
    def differing(self) -> set[str]:
        new = asdict(self.new)
        return {name for name, value in asdict(self.old).items() if value != new[name]}

    def find_arrival(self) -> tuple[Step, Outcome]:
        """The step that has brought the installed package, and the state before it."""
        changes = [(step, before) for step, before, after in zip(self.steps, self.history, self.history[1:])
                   if step.package and before.version != after.version == self.before.version]
        return changes[-1] if changes else (Step(''), Outcome())

    def find_migrator(self) -> Optional[Package]:
        """The last package that was installed with the version of the data."""
        packages = [step.package for step, after in zip(self.steps, self.history[1:])
                    if step.package and (step.package.version, step.package.store_version) == (after.version, self.before.store_version)]
        return packages[-1] if packages else None

    def is_refused(self, errno: str) -> bool:
        """This build has changed nothing."""
        return self.new == replace(self.before, result='1' if self.step.action == 'apply' else errno, exported=None)


@dataclass(frozen=True)
class Accepted:
    releases: tuple[str, ...]
    difference: str
    reason: str
    # It must check the new outcome too, so that another fault in the same situation is still found.
    matches: Callable[[Case], bool]


def with_options(outcome: Outcome, changes: Mapping[str, Optional[str]]) -> Outcome:
    merged = [*outcome.options.items(), *changes.items()]
    options = {name: value for name, value in dict(merged).items() if value is not None}
    seen = {'days': '7', 'count': '1', **options, **outcome.overrides}
    return replace(outcome, options=options, serving=outcome.serving and f'{outcome.version} days={seen["days"]} count={seen["count"]}')


def is_overridden(case: Case) -> bool:
    return any(case.before.overrides.get(name, value) != value for name, value in case.step.values.items())


def refuses_undoing_a_migration(case: Case) -> bool:
    migrator = case.find_migrator()
    is_plain = not {'--restore-data', '--force', 'restore_data: true', 'force: true'} & set(case.step.flags)
    was_undone = case.old.store_version < case.before.store_version or '--dry-run' in case.step.flags
    is_old_migration = case.before.migrating_from is not None and migrator is not None and migrator.level != '0.9'
    return is_old_migration and is_plain and was_undone and case.is_refused('EPERM')


def keeps_a_changed_option(case: Case) -> bool:
    upgrade, _ = case.find_arrival()
    now = case.before.options
    changed = {name: now.get(name) for name, value in upgrade.values.items() if now.get(name) != value}
    return case.step.action == 'rollback' and case.new == with_options(case.old, changed)


def refuses_an_overridden_option(case: Case) -> bool:
    return case.step.action in ('install', 'upgrade') and is_overridden(case) and case.is_refused('EEXIST')


def applies_an_overridden_option(case: Case) -> bool:
    return case.step.action == 'apply' and is_overridden(case) and case.old.result == '1' and case.new == replace(case.old, result='OK')


def rolls_back_applied_options(case: Case) -> bool:
    upgrade, earlier = case.find_arrival()
    unchanged = {name: earlier.options.get(name) for name, value in upgrade.values.items() if case.before.options.get(name) == value}
    return (case.step.action, upgrade.action) == ('rollback', 'apply') and case.new == with_options(case.old, unchanged)


def restores_an_overridden_option(case: Case) -> bool:
    upgrade, earlier = case.find_arrival()
    now = case.before.options
    overridden = {*earlier.overrides, *case.before.overrides}
    restored = {name: earlier.options.get(name) for name, value in upgrade.values.items() if name in overridden and now.get(name) == value}
    return case.step.action == 'rollback' and case.new == with_options(case.old, restored)


def keeps_options_of_a_failed_package(case: Case) -> bool:
    package = case.step.package
    stays = package is not None and case.before.version != package.version == case.new.version
    return case.step.action == 'apply' and stays and case.old.result == '1' and case.new == with_options(case.old, case.step.values)


def fails_with_the_migration_of_an_import(case: Case) -> bool:
    is_unusable = case.new.is_enabled and case.new.migrating_from is not None and case.new.serving is None
    return case.step.action == 'import' and is_unusable and case.old.result == 'OK' and case.new == replace(case.old, result='EINVAL')


ACCEPTED = [
    Accepted(('0.9.0',), 'Below level 0.9, older code needs `--restore-data` or `--force` after a migration that has not finished.',
             '0.9.0 replaced the data without being asked, and kept no copy. 0.8.0 refused too.', refuses_undoing_a_migration),
    Accepted(('0.9.0',), '`rollback` keeps an option that was changed after the upgrade.',
             "0.9.0 overwrote the operator's value. 0.8.0 kept it too.", keeps_a_changed_option),
    Accepted(('0.9.0',), "`install` and `upgrade` refuse an option that the active manager's own section overrides.",
             'In 0.9.0, the migration saw one value and the running module another.', refuses_an_overridden_option),
    Accepted(('0.8.0', '0.9.0'), '`apply` warns of such an option, and succeeds.',
             'Both releases stored the value, and failed after two minutes.', applies_an_overridden_option),
    Accepted(('0.9.0',), '`rollback` returns an overridden option to its earlier value in the section `mgr`.',
             '0.9.0 took the overriding value for that of the section.', restores_an_overridden_option),
    Accepted(('0.9.0',), '`import` fails if the migration of the imported data fails.',
             '0.9.0 exited with 0, although the module could not use the data.', fails_with_the_migration_of_an_import),
    Accepted(('0.8.0',), '`rollback` restores the options that `apply` set with the upgrade, unless they are changed.',
             'Since 0.9.0, `apply` changes code and options in one step.', rolls_back_applied_options),
    Accepted(('0.8.0',), "If `apply` fails and its package stays installed, the entry's options are set.",
             'Since 0.9.0, `apply` changes code and options in one step.', keeps_options_of_a_failed_package),
]
