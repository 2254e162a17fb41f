"""Finds what differs between two replies, apart from times, IDs and order.

A difference is a line that only one of the replies has. JSON has a line for each value, such as
`.pools[rbd].stats.stored = 4096`. An element of a list is named by its first field in `_KEYS`, or else by its position.
"""

import json
import math
import re
from collections import Counter, defaultdict
from dataclasses import dataclass, field
from typing import Any, Iterator, Optional, Sequence

from .results import Reply

# Each pattern begins with a literal where it can, because a dump of all PGs has over 100 MB.
_MASKS = [(re.compile(pattern), mask) for pattern, mask in (
    (r"20\d\d-\d\d-\d\d[T ]\d\d:\d\d(?::\d\d(?:[.:]\d+)?)?(?:Z|\+00:?00)?", "TIME"),
    (r"20\d\d/\d\d/\d\d \d\d:\d\d:\d\d", "TIME"),
    (r"client\.\d+", "client.ID"),
    (r"gid_\d+", "gid_ID"),
    # It marks a UUID's end, and `_mask` removes the first group of digits.
    (r"-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}(?<=[0-9a-f]{8}.{28})", "\0"),
    (r"thrash-\w{8}", "FOLDER"),
    (r"127\.0\.0\.1:\d+(?:/\d+)?", "ADDRESS"),
)]
_UUID_START = 8
_KEYS = "pgid crash_id devid pool_name rule_name name poolid pool osd message id hostname state_name key daemon_name type".split()
# Daemons of different types share IDs, and a pool has statistics for each OSD.
_SECOND_KEYS = {"id": "type", "poolid": "osd"}
# Sums of floating-point numbers depend on their order.
_ROUNDING = 1e-12
_MISSING = object()


@dataclass(frozen=True)
class Accepted:
    """Accepts a difference in the steps that match `steps` from their start, and in the lines in which `line` is found.

    If `line` has groups, only their text may differ. With `within`, they are numbers that differ by at most that much.
    Without groups, the line may have any value, or be missing.
    """

    steps: str
    line: str
    reason: str
    within: Optional[float] = None


@dataclass
class Difference:
    mgrp: list[str] = field(default_factory=list)
    control: list[str] = field(default_factory=list)

    def __bool__(self) -> bool:
        return bool(self.mgrp or self.control)


def compare(step: str, mgrp: Reply, control: Reply, accepted: Sequence[Accepted]) -> Difference:
    found = Difference()
    _compare_values("return code", mgrp.code, control.code, found)
    _compare_values("message", _mask(mgrp.message), _mask(control.message), found)
    _compare_values("", _parse(mgrp.output), _parse(control.output), found)
    rules = [(re.compile(entry.line), entry.within) for entry in accepted if re.match(entry.steps, step)]
    ours, theirs = _apply(rules, found.mgrp), _apply(rules, found.control)
    remaining = Difference()
    for masked in sorted(ours.keys() | theirs.keys()):
        left, right = sorted(ours[masked]), sorted(theirs[masked])
        if len(left) != len(right) or not all(_is_near(one[0], other[0]) for one, other in zip(left, right)):
            remaining.mgrp += [line for _, line in left]
            remaining.control += [line for _, line in right]
    return remaining


def _mask(text: str) -> str:
    for pattern, mask in _MASKS:
        text = pattern.sub(mask, text)
    *before_uuids, rest = text.split("\0")
    return "".join(f"{part[:-_UUID_START]}UUID" for part in before_uuids) + rest


def _parse(output: bytes) -> Any:
    text = _mask(output.decode(errors="backslashreplace").replace("\0", r"\0"))
    try:
        value, end = json.JSONDecoder(parse_constant=str).raw_decode(text, len(text) - len(text.lstrip()))
    except ValueError:
        return text
    if not (rest := text[end:].strip()):
        return value
    # `telemetry` adds a sentence to its JSON.
    return {**value, "text after the JSON": rest} if isinstance(value, dict) else text


def _compare_values(path: str, mgrp: Any, control: Any, found: Difference) -> None:
    if isinstance(mgrp, str) and isinstance(control, str):
        if mgrp != control:
            ours, theirs = _text_lines(path, mgrp), _text_lines(path, control)
            found.mgrp += (ours - theirs).elements()
            found.control += (theirs - ours).elements()
    elif type(mgrp) is type(control) and (ours_by_name := _children(mgrp)) is not None and (by_name := _children(control)) is not None:
        for name in {**ours_by_name, **by_name}:
            one, other = ours_by_name.get(name, _MISSING), by_name.get(name, _MISSING)
            # Python takes True for 1, so equal containers can still differ.
            if type(one) is not type(other) or isinstance(one, (dict, list)) or one != other:
                _compare_values(path + name, one, other, found)
    elif mgrp != control or isinstance(mgrp, bool) != isinstance(control, bool):
        found.mgrp += _value_lines(path, mgrp)
        found.control += _value_lines(path, control)


def _children(value: Any) -> Optional[dict[str, Any]]:
    """Returns None for a plain value. A list of numbers is one, because the order of a PG's OSDs matters."""
    if isinstance(value, dict):
        return {f".{key}": child for key, child in value.items()}
    if not isinstance(value, list) or (value and all(isinstance(child, (int, float)) for child in value)):
        return None
    children = {}
    repeats: Counter[str] = Counter()
    for child in value:
        name = child if isinstance(child, str) else ""
        if isinstance(child, dict) and (key := next((key for key in _KEYS if key in child), None)):
            name = " ".join(str(child[part]) for part in (key, _SECOND_KEYS.get(key)) if part in child)
        children[f"[{name}#{repeats[name]}]" if repeats[name] or not name else f"[{name}]"] = child
        repeats[name] += 1
    return children


def _text_lines(path: str, text: str) -> Counter[str]:
    """The width of a table's columns depends on values that may differ."""
    lines = (" ".join(line.split()) for line in re.sub("--+", "--", text).splitlines())
    return Counter(f"{path} = {line}" if path else line for line in lines if line)


def _value_lines(path: str, value: Any) -> Iterator[str]:
    if children := _children(value):
        for name, child in children.items():
            yield from _value_lines(path + name, child)
    elif value is not _MISSING:
        yield f"{path} = {json.dumps(value)}"


# Numbers that may differ, each with its tolerance.
_Numbers = list[tuple[float, float]]


def _apply(rules: list[tuple["re.Pattern[str]", Optional[float]]], lines: list[str]) -> dict[str, list[tuple[_Numbers, str]]]:
    """Groups the lines by what remains of them without the accepted parts."""
    grouped = defaultdict(list)
    for line in lines:
        masked = line
        numbers: _Numbers = []
        for pattern, within in rules:
            matches = list(pattern.finditer(masked))
            if matches and not pattern.groups:
                break
            spans = [match.span(group + 1) for match in matches for group in range(pattern.groups) if match[group + 1] is not None]
            for start, end in reversed(spans):
                if within is not None:
                    numbers.append((float(masked[start:end]), within))
                masked = f"{masked[:start]}*{masked[end:]}"
        else:
            grouped[masked].append((numbers, line))
    return grouped


def _is_near(ours: _Numbers, theirs: _Numbers) -> bool:
    return all(math.isclose(one, other, rel_tol=_ROUNDING, abs_tol=within) for (one, within), (other, _) in zip(ours, theirs))
