"""Prints the commands of one Ceph release: record.py CEPH_CONF MODULE_DIRECTORY... See README.md."""

import importlib
import importlib.machinery
import json
import sys
from pathlib import Path
from typing import Any, Iterator
from unittest import mock

import rados

ASK = json.dumps({"prefix": "get_command_descriptions"})


def declare(argument: dict[str, Any]) -> str:
    """Write an argument as Ceph's CLI reads it, without the fields that have their default."""
    fields = {"name": argument["name"], "type": argument.get("type", "CephString")}
    fields.update((key, argument[key]) for key in ("strings", "range", "goodchars") if argument.get(key))
    if str(argument.get("n", 1)) != "1":
        fields["n"] = str(argument["n"]).upper()
    fields.update((key, "false") for key in ("req", "positional") if str(argument.get(key, True)).lower() != "true")
    return ",".join(f"{key}={value}" for key, value in fields.items())


def row(target: str, permission: str, signature: list[Any]) -> str:
    prefix = " ".join(part for part in signature if isinstance(part, str))
    arguments = [declare(part) for part in signature if isinstance(part, dict)]
    return "\t".join([target, prefix, permission or "-", " ".join(arguments) or "-"])


def parse(declaration: str) -> Iterator[Any]:
    positional = True
    for part in declaration.split():
        if part == "--":
            positional = False
        elif "=" in part:
            yield {"positional": positional, **dict(pair.partition("=")[::2] for pair in part.split(","))}
        else:
            yield part


def of_daemons(conf: str) -> Iterator[str]:
    import cephfs
    with rados.Rados(conffile=conf) as cluster:
        files = cephfs.LibCephFS(rados_inst=cluster)
        files.init()
        replies = [
            ("cluster", cluster.mon_command(ASK, b"")),
            ("mon", cluster.mon_command(ASK, b"", target="a")),
            ("osd", cluster.osd_command(0, ASK, b"")),
            ("mds", files.mds_command("m", ASK, b"")),
        ]
        files.shutdown()
    for target, (_, output, _) in replies:
        for command in json.loads(output).values():
            yield row(target, command.get("perm", ""), command["sig"])


class Absent(mock.MagicMock):
    """Replaces a library that a module imports, because only the module's declarations are needed."""

    def __mro_entries__(self, bases: Any) -> tuple[type]:
        return (type("Base", (), {"__init__": lambda *args, **kwargs: None}),)


class AbsentLibraries:
    NAMES = ("ceph_module", "cherrypy", "cheroot", "bcrypt", "jwt", "kubernetes", "jsonpatch", "jinja2", "asyncssh", "natsort",
             "OpenSSL", "cryptography", "xmltodict", "grpc", "google", "pecan", "werkzeug")

    def find_spec(self, name: str, *_: Any) -> Any:
        loader: Any = self
        return importlib.machinery.ModuleSpec(name, loader, is_package=True) if name.split(".")[0] in self.NAMES else None

    def create_module(self, spec: Any) -> Any:
        return Absent(__version__="99.0.0", __path__=[])

    def exec_module(self, module: Any) -> None:
        pass


def of_modules(directories: list[str]) -> Iterator[str]:
    sys.path += directories
    sys.meta_path.insert(0, AbsentLibraries())
    base = importlib.import_module("mgr_module")
    for file in sorted(file for directory in directories for file in Path(directory).glob("*/module.py")):
        for member in vars(importlib.import_module(file.parent.name)).values():
            if isinstance(member, type) and issubclass(member, base.MgrModule):
                module: Any = member
                module._register_commands(file.parent.name)
                for command in module.COMMANDS:
                    yield row("module", command["perm"], list(parse(command["cmd"])))


if __name__ == "__main__":
    print("\n".join(sorted({*of_daemons(sys.argv[1]), *of_modules(sys.argv[2:])})))
