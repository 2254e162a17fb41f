"""`python3 mgrp_requirements.py PYPROJECT OUTPUT` writes the dependencies of a pyproject.toml as a requirements file.

`mgrp module pack` runs it with the interpreter whose pip then installs them.
"""

from __future__ import annotations

import importlib
import os
import re
import sys
from typing import Any


def parse(path: str) -> dict[str, Any]:
    parser = importlib.import_module("tomllib" if sys.version_info >= (3, 11) else "pip._vendor.tomli")
    with open(path, encoding="utf-8-sig") as file:
        return parser.loads(file.read())


def project_name(requirement: str) -> str:
    return re.sub("[-_.]+", "-", re.split(r"[^\w.-]", requirement.strip())[0]).lower()


def requirements(settings: dict[str, Any], folder: str) -> list[str]:
    """Raises ValueError if pip could install something other than what the author's own tool installs."""
    project, tools = settings.get("project", {}), settings.get("tool", {})
    if "dependencies" not in project and set(tools.get("poetry", {}).get("dependencies", ())) - {"python"}:
        raise ValueError("pip cannot read [tool.poetry.dependencies]; run 'poetry export -o requirements.txt'")
    if "dependencies" in project.get("dynamic", ()):
        files = tools.get("setuptools", {}).get("dynamic", {}).get("dependencies", {}).get("file")
        if not files:
            raise ValueError("its dependencies are dynamic; list them in [project] or in a requirements.txt")
        return ['-r "%s"' % os.path.join(folder, file) for file in ([files] if isinstance(files, str) else files)]
    listed = project.get("dependencies", [])
    if not isinstance(listed, list) or not all(isinstance(entry, str) for entry in listed):
        raise ValueError("project.dependencies must be a list of strings")
    listed = [entry for entry in listed if project_name(entry) != "mgrp-sdk"]  # the manager has the SDK
    if listed:
        refuse_other_sources(tools, set(map(project_name, listed)))
    return listed


def refuse_other_sources(tools: dict[str, Any], names: set[str]) -> None:
    """pip ignores these settings, and would look for a private project's name on the public index."""
    uv, poetry = tools.get("uv", {}), tools.get("poetry", {})
    if names & set(map(project_name, uv.get("sources", ()))) or any("index" in key for key in uv):
        raise ValueError("pip ignores the sources and indexes in [tool.uv]; run 'uv export --no-dev --no-emit-project -o requirements.txt'")
    if poetry.get("source") or names & set(map(project_name, poetry.get("dependencies", ()))):
        raise ValueError("pip ignores the sources in [tool.poetry]; run 'poetry export -o requirements.txt'")
    if tools.get("pdm", {}).get("source"):
        raise ValueError("pip ignores the sources in [tool.pdm]; run 'pdm export --prod -o requirements.txt'")


def main(path: str, output: str) -> None:
    try:
        lines = requirements(parse(path), os.path.dirname(os.path.abspath(path)))
    except UnicodeError:
        sys.exit("%s is not UTF-8; save it as UTF-8" % path)
    except (ValueError, ImportError) as error:
        sys.exit("cannot take the dependencies from %s: %s" % (path, error))
    except (AttributeError, TypeError):
        sys.exit("cannot take the dependencies from %s: [project] or [tool] has an unexpected structure" % path)
    with open(output, "w", encoding="utf-8-sig" if lines else "utf-8") as file:  # without the mark, pip assumes the locale's encoding
        file.writelines(line + "\n" for line in lines)


if __name__ == "__main__":
    main(*sys.argv[1:])
