"""Binds word lists with the official tool's own code, for comparison. stdin: {"library", "descriptions", "cases"}."""
import contextlib
import functools
import importlib.util
import io
import json
import sys
from typing import Any

question = json.load(sys.stdin)
spec: Any = importlib.util.spec_from_file_location("ceph_argparse", question["library"])
ceph_argparse: Any = importlib.util.module_from_spec(spec)
spec.loader.exec_module(ceph_argparse)


def shallow_copy(original: Any) -> Any:
    made = object.__new__(type(original))
    vars(made).update(vars(original))
    return made


def copy_argument(argument: Any, _: Any) -> Any:
    """The parser copies each signature for each line. It only assigns to members of an argument and its type, so this is enough."""
    made = shallow_copy(argument)
    made.instance = shallow_copy(argument.instance)
    return made


ceph_argparse.argdesc.__deepcopy__ = copy_argument
signatures = ceph_argparse.parse_json_funcsigs(json.dumps(question["descriptions"]), "cli")
prefixes = {key: tuple(part for part in question["descriptions"][key]["sig"] if isinstance(part, str)) for key in signatures}
known = {prefix for key, prefix in prefixes.items() if not signatures[key].get("flags", 0) & ceph_argparse.Flag.OBSOLETE}


@functools.cache
def rivals(prefix: tuple[str, ...]) -> dict[str, Any]:
    """The commands that can match a line with this whole prefix. Any other has a wrong word within it, and gets a lower score."""
    return {key: signatures[key] for key, other in prefixes.items() if other[:len(prefix)] == prefix[:len(other)]}


answers = []
for words in question["cases"]:
    typed = next((tuple(words[:count]) for count in range(len(words), 0, -1) if tuple(words[:count]) in known), ())
    said = io.StringIO()
    with contextlib.redirect_stderr(said):
        try:
            found = ceph_argparse.validate_command(rivals(typed), words)
            if isinstance(found.get("target"), tuple):  # Where to send it and how often: not part of the command.
                del found["target"]
            found.pop("poll", None)
            answer = {"map": found or None}
        except Exception as error:  # The tool ends with a traceback here.
            answer = {"map": None, "crash": repr(error)}
    answer["said"] = said.getvalue()
    answers.append(answer)
json.dump({"count": len(signatures), "answers": answers}, sys.stdout)
