"""Parses command lines with the code of Ceph's CLI, for command-lines.test.mjs. It sends none of them.

With a ceph.conf as its argument, it prints that cluster's command descriptions. Without, it reads those and the cases from stdin.
"""
from __future__ import annotations

import contextlib
import importlib.machinery
import importlib.util
import io
import json
import sys
from types import ModuleType
from typing import Any

import ceph_argparse
import rados

Json = dict[str, Any]


def load_cli() -> ModuleType:
    loader = importlib.machinery.SourceFileLoader("ceph_cli", "/usr/bin/ceph")
    spec = importlib.util.spec_from_loader(loader.name, loader)
    assert spec
    cli = importlib.util.module_from_spec(spec)
    loader.exec_module(cli)
    return cli


def words_of(signature: list[Any]) -> list[str]:
    return [part.instance.prefix for part in signature if part.t is ceph_argparse.CephPrefix]


def parse(cli: ModuleType, client: Any, commands: Json, words: list[str]) -> Json:
    """The steps of main() in the CLI: its own options, then Ceph's configuration options, then the command."""
    parser, options, rest = cli.parse_cmdargs(words)
    taken = {name: value for name, value in vars(options).items() if value != parser.get_default(name)}
    rest = client.conf_parse_argv(rest[:rest.index("injectargs")] if "injectargs" in rest else rest) or []
    if "--" in rest:
        rest.remove("--")
    command = ceph_argparse.validate_command(commands, rest) or {}
    # 'poll' and a tuple as 'target' come from the flags of the command.
    return {**{name: value for name, value in command.items() if name != "poll" and not isinstance(value, tuple)}, **taken}


def expect(commands: Json, prefix: str, values: Json) -> Json:
    """The form's values, each converted by its type in the CLI. For example, osd.3 becomes 3."""
    signatures = [one["sig"] for one in commands.values() if " ".join(one["words"]) == prefix]
    signature = next((one for one in signatures if set(values) - {"inbuf"} <= {part.name for part in one}), None)
    if signature is None:
        return {"error": "the monitors describe no such command"}

    def convert(part: Any, value: object) -> object:
        if isinstance(value, list):
            return [convert(part, one) for one in value]
        part.instance.valid(str(value))
        return part.instance.val

    converted = {part.name: convert(part, values[part.name])
                 for part in signature if part.t is not ceph_argparse.CephPrefix and part.name in values}
    return {"prefix": prefix, **converted, **({"input_file": "FILE"} if "inbuf" in values else {})}


def judge(cli: ModuleType, client: Any, commands: Json, case: Json) -> Json:
    try:
        expected = expect(commands, case["prefix"], case["values"])
    except ceph_argparse.ArgumentError:
        return {}  # The command does not accept such a value.
    # Ranking all commands is slow, and one that differs within this prefix cannot win.
    rivals = {key: one for key, one in commands.items() if all(a == b for a, b in zip(one["words"], case["prefix"].split()))}
    with contextlib.redirect_stderr(io.StringIO()) as messages:
        try:
            parsed = parse(cli, client, rivals, case["words"])
        except (SystemExit, rados.Error):
            parsed = {}
    return {"expected": expected, "parsed": parsed, "error": messages.getvalue()[:200]}


def describe(conf: str) -> None:
    with rados.Rados(conffile=conf) as cluster:
        print(cluster.mon_command(json.dumps({"prefix": "get_command_descriptions"}), b"")[1].decode())


def judge_all(descriptions: str, cases: list[Json]) -> None:
    commands = {key: {**one, "words": words_of(one["sig"])} for key, one in ceph_argparse.parse_json_funcsigs(descriptions, "cli").items()}
    cli, client = load_cli(), rados.Rados()
    json.dump([judge(cli, client, commands, case) for case in cases], sys.stdout)


if __name__ == "__main__":
    if len(sys.argv) > 1:
        describe(sys.argv[1])
    else:
        judge_all(**json.load(sys.stdin))
