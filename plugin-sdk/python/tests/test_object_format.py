"""`object_format` and the arguments of commands: for a module with a manifest, and compared with the files of each installed Ceph."""

import ast
import os
import sys
import unittest
from pathlib import Path

sys.path.insert(0, os.path.dirname(os.path.abspath(__file__)))

from fake_host import SDK, Plugins, RunnerProcess  # noqa: E402
from test_ceph_members import PACIFIC, REEF, TENTACLE, Case  # noqa: E402

SAMPLES = Path(SDK, "../../tests/assets/manager/ported")
FORMATS = [{}, *({"format": name} for name in ("json", "json-pretty", "yaml", "plain", "xml", "xml-pretty", "toml"))]
CALLS = {
    "plain": [("note", {"text": text}) for text in ("dry-run=yes", "dry_run=yes", "a=b")] + [("refuse", {}), ("bug", {})],
    "formats": [
        *(("add", {"name": str(option), **option}) for option in FORMATS),
        *((command, option) for command in ("apply", "simple", "compatible", "text") for option in FORMATS),
        *((command, {"kind": kind}) for command in ("raise", "handled")
          for kind in ("default", "missing", "wrapped", "twice", "partial", "format", "bug")),
        ("rm", {"name": "a", "group": "b"}), ("empty", {"result": "something"}),
        *((command, {}) for command in ("added", "bare", "empty", "constant", "error")),
    ],
}

MODULE = """
import enum, json
from mgr_module import CLICommand, MgrModule
from object_format import *
class Level(enum.IntEnum):
    high = 2
class OnlyJson:
    def __init__(self, result):
        self.name = result["name"]
    def format_json(self):
        return json.dumps(self.name)
class Module(MgrModule):
    @CLICommand("act")
    %s
    %sdef act(self%s):
        %s
"""


def outcome(reply):
    """The frames of a traceback and the SDK's wording of its exception may differ."""
    return reply["retval"], reply["stdout"], reply["failure"].partition(":")[0] if "failure" in reply else reply["stderr"]


def arguments_of(declared):
    return {" ".join(command["cmd"].split()[:2]): [set(word.split(",")) for word in command["cmd"].split()[2:]]
            for command in declared["commands"]}


class WithManifest(unittest.TestCase):
    def start(self, body, decorator="@Responder()", parameters="", is_async=False):
        runner = RunnerProcess(Plugins(self).write("sample", MODULE % (decorator, "async " * is_async, parameters, body)))
        self.addCleanup(runner.close)
        self.declared = runner.initialize(release="tentacle")["commands"][0]["cmd"]
        return runner

    def test_a_format_is_refused_before_the_handler_runs_or_not_at_all(self):
        body = "self.calls = getattr(self, 'calls', 0) + 1; return {'name': self.calls, 'level': Level.high}"
        for decorator in "@Responder()", "@Responder(OnlyJson)":
            with self.subTest(decorator):
                runner = self.start(body, decorator)
                self.assertEqual((-22, "", "Unknown format name: toml"), outcome(runner.command("act", format="toml")))
                for calls, option in enumerate(FORMATS[:-1], 1):
                    code, output, message = outcome(runner.command("act", **option))
                    self.assertEqual((0, ""), (code, message), option)
                    self.assertRegex(output, r'(name"?: |^)%d\b' % calls)

    def test_the_handler_may_declare_the_format_itself(self):
        runner = self.start("return [1]", parameters=", format: Format = Format.json")
        self.assertEqual("[\n  1\n]", runner.command("act", format="json-pretty")["stdout"])

    def test_a_value_error_is_a_failure_with_its_traceback(self):
        reply = self.start("return json.loads('')").command("act")
        self.assertIn("JSONDecodeError", reply["failure"])
        self.assertIn("in act", reply["stderr"])

    def test_an_error_response_needs_no_decorator(self):
        reply = self.start("raise ErrorResponse('no such pool', -2)", decorator="").command("act")
        self.assertEqual({"retval": -2, "stdout": "", "stderr": "no such pool"}, reply)

    def test_a_result_gives_the_return_value_and_the_message(self):
        members = "to_json=lambda: [], mgr_return_value=lambda: -5, mgr_status_value=lambda: 'rejected'"
        runner = self.start("import types; return types.SimpleNamespace(%s)" % members)
        self.assertEqual((-5, "[]", "rejected"), outcome(runner.command("act")))

    def test_the_decorators_await_an_async_handler(self):
        refusal = "raise ErrorResponse('busy', -16)"
        for decorator, body, expected in [("@Responder()", "return [1]", (0, "[1]", "")), ("@EmptyResponder()", refusal, (-16, "", "busy")),
                                          ("@ErrorResponseHandler()", refusal, (-16, "", "busy"))]:
            with self.subTest(decorator):
                self.assertEqual(expected, outcome(self.start(body, decorator, is_async=True).command("act")))

    def test_the_marker_ends_the_positional_arguments_and_a_flag_does_not(self):
        self.start("pass", parameters=", force: bool = False, name: str = '', _end_positional_: int = 0, group: str = ''")
        self.assertEqual("act name=force,req=false,type=CephBool name=name,req=false,type=CephString "
                         "name=group,positional=false,req=false,type=CephString", self.declared)


class ForCephMgr(Case):
    def releases(self):
        found = list(filter(os.path.exists, (REEF, TENTACLE)))
        if not found:
            self.skipTest("neither Ceph 18.2 nor 20.2 is installed (tests/assets/ceph/other-release.sh)")
        return found

    def observe(self, name, folder, installed, release="tentacle"):
        folder.mkdir(parents=True)
        (folder / "__init__.py").write_text("from .module import Module")
        (folder / "module.py").write_text((SAMPLES / f"{name}.py").read_text())
        runner = self.start(folder, installed, release_name=release)
        replies = {f"{command} {arguments}": outcome(runner.command(f"{name} {command}", **arguments))
                   for command, arguments in CALLS[name]}
        return {**arguments_of(self.declared), **replies}

    def test_the_sdk_declares_and_replies_as_cephs_own_files_do(self):
        for index, release in enumerate(self.releases()):
            for name in CALLS:
                with self.subTest(release, name=name):
                    # Ceph 16.2 has no object_format, so next to it the module gets the SDK's.
                    outside = [self.observe(name, Path(self.plugins.root, f"{index}-{number}", name), installed)
                               for number, installed in enumerate((PACIFIC, release))]
                    original = self.observe(name, Path(self.directory_of(release), name), release)
                    for observed in outside:
                        self.assertEqual({}, {key: (value, observed[key]) for key, value in original.items() if observed[key] != value})

    def test_on_16_2_a_flag_is_positional_as_it_is_there(self):
        packaged = self.observe("plain", Path(self.plugins.root, "own", "plain"), PACIFIC, "pacific")
        self.assertEqual(self.observe("plain", Path(self.directory_of(PACIFIC), "plain"), PACIFIC, "pacific"), packaged)

    def test_the_sdk_has_every_public_name_and_parameter(self):
        import inspect

        import object_format

        def check(owner, body):
            for node in body:
                targets = node.targets if isinstance(node, ast.Assign) else [getattr(node, "target", node)]
                name = getattr(targets[0], "id", None) or getattr(node, "name", "_")
                if (name.startswith("_") and name not in ("__init__", "__call__")) or name == "E":  # `E` is a TypeVar in a class.
                    continue
                found = getattr(owner, name)
                if isinstance(node, ast.ClassDef):
                    check(found, node.body)
                elif isinstance(node, ast.FunctionDef) and callable(found):
                    ours = [name for name in inspect.signature(found).parameters if name not in ("self", "cls")]
                    theirs = [argument.arg for argument in node.args.args[1:]]
                    self.assertEqual(theirs, ours[:len(theirs)], found)
                    self.assertLessEqual({argument.arg for argument in node.args.kwonlyargs}, set(ours), found)

        for release in self.releases():
            with self.subTest(release):
                check(object_format, ast.parse(Path(release, "object_format.py").read_text()).body)

    def test_it_gets_cephs_file_if_that_has_what_the_module_uses(self):
        file = Path(self.directory_of(PACIFIC), "object_format.py")
        cases = [("class Responder: pass", "", True, True), ("class Responder: pass", "", False, False),
                 ("class Responder: pass", "OPTIONS = dict(sort_json=False)", True, False),
                 ("class Responder: sort_json = None", "OPTIONS = dict(sort_json=False)", True, True),
                 ("class Responder: pass", "async def later(): pass", True, False),
                 ("import not_installed\nclass Responder: pass", "", True, False)]
        for source, code, for_ceph_mgr, is_cephs in cases:
            with self.subTest(source, code=code, for_ceph_mgr=for_ceph_mgr):
                file.write_text(source)
                shown = self.show("object_format.__file__", "import object_format\n" + code, for_ceph_mgr=for_ceph_mgr)
                self.assertEqual(str(file) if is_cephs else os.path.join(SDK, "object_format.py"), shown)

    def test_influx_declares_each_command_once(self):
        for release in self.releases():
            with self.subTest(release):
                self.start(Path(self.directory_of(release), "influx"), release)
                self.assertEqual(3, len(self.declared["commands"]))
