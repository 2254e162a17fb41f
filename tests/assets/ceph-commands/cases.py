"""Prints generated commands with the verdict of the installed ceph_argparse, one JSON object per line: cases.py VERSION SEED."""

import contextlib
import io
import json
import random
import sys

import ceph_argparse
from merge import HERE, read_release

VALID = {
    "CephBool": True, "CephPgid": "1.2f", "CephOsdName": "osd.3", "CephName": "mon.a", "CephIPAddr": "192.0.2.1:3300",
    "CephEntityAddr": "192.0.2.1:0/7", "CephUUID": "6f1c2a1e-5b0d-4c43-9a57-0e8f3d1b7c22", "CephFilepath": __file__,
}
ABSENT = object()


def bounds(argument):
    return [float(bound) for bound in argument.get("range", "").split("|") if bound]


def valid_value(argument, chance):
    low, high = (bounds(argument) + [1000, 1000])[:2]
    if argument["type"] == "CephInt":
        return chance.randint(int(low), int(high))
    if argument["type"] == "CephFloat":
        return round(chance.uniform(low, high), 3)
    if argument["type"] == "CephChoices":
        return chance.choice(argument["strings"].split("|"))
    return VALID.get(argument["type"], "".join(chance.choices("range", k=6)))


def mutations(argument, chance):
    yield "valid", valid_value(argument, chance)
    yield "absent", ABSENT
    yield "null", None
    if argument["type"] != "CephFilepath":  # The CLI would look for the file on this host.
        yield "mistyped", f"z{chance.randrange(1000)}z"
    if argument["type"] in ("CephInt", "CephOsdName", "CephBool"):
        yield "mistyped", chance.randrange(1000) + 0.5
    if "goodchars" in argument:
        yield "characters", f"a{chance.choice(' !?;')}a"
    for bound, direction in zip(bounds(argument), (-1, 1)):
        yield "range", int(bound) + direction * chance.randint(1, 1000)


def cli_accepts(prefix, signature, parsed, values):
    """A command line cannot have null, so that argument is left out."""
    required, optional = [], []
    for name, argument in signature.items():
        if values.get(name) is not None:
            if "req" in argument:
                optional.append(f"--{name}={values[name]}")
            else:
                required.append(str(values[name]))
    try:
        with contextlib.redirect_stderr(io.StringIO()):
            ceph_argparse.validate(prefix.split() + required + optional, parsed)
        return True
    except ceph_argparse.ArgumentError:
        return False


def cases(prefix, signature, chance):
    # Required arguments come first, so that an optional one cannot take their words. 16.2 does not know 'positional'.
    ordered = sorted(signature.values(), key=lambda argument: "req" in argument)
    parsed = ceph_argparse.parse_funcsig(prefix.split() + [{k: v for k, v in it.items() if k != "positional"} for it in ordered])
    base = {name: valid_value(argument, chance) for name, argument in signature.items() if "req" not in argument}
    for name, argument in signature.items():
        for kind, value in mutations(argument, chance):
            values = {key: given for key, given in {**base, name: value}.items() if given is not ABSENT}
            accepted = cli_accepts(prefix, signature, parsed, values)
            yield {"argument": name, "kind": kind, "command": {"prefix": prefix, **values}, "accepted": accepted}


if __name__ == "__main__":
    seeded = random.Random(int(sys.argv[2]))
    for target, words, declared in read_release(HERE / f"{sys.argv[1]}.tsv"):
        for case in cases(words, declared, seeded):
            print(json.dumps({"target": target, **case}))
