"""Rewrites the column 'arguments' of ceph.tsv from the recorded releases. See README.md."""

from collections import defaultdict
from pathlib import Path

HERE = Path(__file__).parent
TABLE = HERE / "../../../src/MgrPlatform.Commands/Tables/ceph.tsv"

Argument = dict[str, str]
Signature = dict[str, Argument]


def parse(cell: str) -> Signature:
    arguments = [dict(field.split("=", 1) for field in text.split(",")) for text in cell.split() if text != "-"]
    return {argument["name"]: argument for argument in arguments}


def read_release(path: Path) -> list[tuple[str, str, Signature]]:
    commands = []
    for line in path.read_text().splitlines():
        target, prefix, _, cell = line.split("\t")
        signature = parse(cell)
        # This second signature takes a whole CRUSH map as input. The column 'exceptions' covers it.
        if (prefix, list(signature)) != ("osd crush set", ["prior_version"]):
            commands.append((target, prefix, signature))
    return commands


def merge_argument(versions: list[Argument]) -> Argument:
    """Accept what any release accepts. `versions` begins with the newest."""
    merged = {"name": versions[0]["name"], "type": versions[0]["type"]}
    types = {version["type"] for version in versions}
    if types <= {"CephChoices", "CephBool"} and "CephChoices" in types:
        choices = [choice for version in versions for choice in version.get("strings", "").split("|") if choice]
        merged.update(type="CephChoices", strings="|".join(dict.fromkeys(choices)))
    elif types & {"CephChoices", "CephFilepath"}:
        merged["type"] = "CephString"  # A path belongs to the daemon's host.
    for field in ("range", "goodchars", "n"):
        if all(field in version for version in versions):
            merged[field] = max((version[field] for version in versions), key=len)
    return merged


def is_switch(argument: Argument) -> bool:
    return argument["type"] == "CephBool" or argument.get("strings", "").startswith("--")


def common_positions(signatures: list[Signature]) -> list[str]:
    """The leading arguments whose position has the same meaning in every release."""
    orders = [[name for name, argument in signature.items() if "positional" not in argument] for signature in signatures]
    longest = max(orders, key=len)
    for index, name in enumerate(longest):
        if any(order[index] != name for order in orders if index < len(order)):
            return longest[:index]
    return longest


def merge(signatures: list[Signature], not_null: list[str]) -> str:
    # A switch is given by its name, so a new one does not move the arguments after it.
    positions = common_positions([{name: it for name, it in one.items() if "req" not in it or not is_switch(it)} for one in signatures])
    texts = []
    for name in dict.fromkeys([*positions, *(name for signature in signatures for name in signature)]):
        versions = [signature[name] for signature in signatures if name in signature]
        merged = merge_argument(versions)
        is_safeguard = name in not_null and any("req" not in version for version in versions)
        if not is_safeguard and (len(versions) < len(signatures) or any("req" in version for version in versions)):
            merged["req"] = "false"
        if name not in positions and not is_switch(merged):
            merged["positional"] = "false"
        texts.append(",".join(f"{field}={value}" for field, value in merged.items()))
    return " ".join(texts) or "-"


def main() -> None:
    recorded = defaultdict(list)
    for path in sorted(HERE.glob("[0-9]*.tsv"), reverse=True):
        for target, prefix, signature in read_release(path):
            recorded[target, prefix].append(signature)
    rows = [line.split("\t") for line in TABLE.read_text().splitlines()]
    for row in rows:
        signatures = [signature for target in row[0].split(",") for signature in recorded[target, row[1]]]
        if signatures:
            exceptions = dict(text.split("=") for text in row[4].split() if text != "-")
            not_null = exceptions.get("not-null", "").split("|")
            # The row counts as one more release, so a choice that was added by hand stays.
            row[-1] = merge(signatures if row[-1] == "-" else [*signatures, parse(row[-1])], not_null)
    TABLE.write_text("".join("\t".join(row) + "\n" for row in rows))


if __name__ == "__main__":
    main()
