"""A command's result as findings. The host validates and renders them."""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Iterable, Literal, Mapping

    from .tables import Table


class Finding:
    """One item of `Findings`. `severity` is "critical", "warning", "info" or "ok", and `fix` is a shell command line.

    A finding without a title is listed below the headline. Consecutive ones that have a subject and the same title share a paragraph.
    """

    def __init__(self, severity: str, text: str, *, title: str | None = None, subject: str | None = None,
                 evidence: list[str] | None = None, affects: str | None = None, advice: str | None = None, link: str | None = None,
                 fix: str | None = None, effect: str | None = None, more: str | None = None, args: Mapping[str, str] | None = None):
        self._wire = _given(severity=severity, text=text, title=title, subject=subject, evidence=evidence, affects=affects,
                            advice=advice, link=link, fix=fix, effect=effect, more=more, args=dict(args) if args else None)


class FindingsSection:
    """Either lines of text or a table after the findings. With `chart`, the table is a chart that only pages show."""

    def __init__(self, title: str | None = None, *, lines: list[str] | None = None, table: Table | None = None,
                 chart: Literal["bars", "usage"] | None = None):
        self._wire = _given(title=title, lines=lines, table=table.to_wire() if table else None, chart=chart)


class Findings:
    """What a command has found: `Findings([Finding("warning", "Pool rbd has no quota.")], fail_on=fail_on)`.

    `fail_on` is the lowest severity that fails the command. It then also fails if `incomplete` gives a reason why findings may be
    missing. `stdout` replaces the host's output in the structured formats.
    """

    def __init__(self, items: Iterable[Finding] = (), *, headline: str | None = None, severity: str | None = None,
                 context: list[str] | None = None, sections: Iterable[FindingsSection] = (), summary: list[str] | None = None,
                 incomplete: str | None = None, fail_on: str | None = None, failure: str | None = None, stdout: str = ""):
        self.stdout = stdout
        self._wire = _given(items=[item._wire for item in items], headline=headline, severity=severity, context=context,
                            sections=[section._wire for section in sections], summary=summary,
                            incomplete=incomplete, fail_on=fail_on, failure=failure)

    def to_wire(self) -> dict[str, Any]:
        return self._wire


def _given(**members: Any) -> dict[str, Any]:
    return {name: value for name, value in members.items() if value is not None}
