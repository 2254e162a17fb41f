"""What two runs must agree on at a quiet point. A state is written as words such as `health=MON_DOWN,OSD_DOWN`."""

from typing import Any, Iterable

from .fs_map import FsMap

State = dict[str, list[str]]


def summarize(status: dict[str, Any], osd_map: dict[str, Any], fs_map: FsMap) -> State:
    state = {
        "health": [f"{code}:{check['severity'].removeprefix('HEALTH_')}" for code, check in status["health"]["checks"].items()],
        "quorum": status["quorum_names"],
        "osds": [f"{osd['osd']}:{'+'.join(sorted(osd['state']))}+{'in' if osd['in'] else 'out'}" for osd in osd_map["osds"]],
        **fs_map.summary(),
    }
    return {key: sorted(values) for key, values in state.items() if values}


def to_text(state: State) -> str:
    return " ".join(f"{key}={','.join(values)}" for key, values in state.items())


def parse(words: Iterable[str]) -> State:
    return {key: values.split(",") for key, _, values in (word.partition("=") for word in words)}


def differences(recorded: State, found: State) -> list[str]:
    return [f"{key} is {found.get(key, [])}, but the recording has {recorded.get(key, [])}"
            for key in sorted({*recorded, *found}) if recorded.get(key) != found.get(key)]
