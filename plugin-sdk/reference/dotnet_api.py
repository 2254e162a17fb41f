"""Reads the .NET SDK's source. It finds members by their XML comments, and a test compares them with PublicAPI.*.txt."""

import re
from pathlib import Path
from typing import Iterator
from xml.etree import ElementTree

from api_model import SDK, Api, Declaration, one_line

DOCUMENTS = "MgrPlatform.PluginSdk.Documents"
NAMESPACES = {
    "MgrPlatform.PluginSdk": "MgrPlatform.PluginSdk",
    DOCUMENTS: "MgrPlatform.PluginSdk/Documents",
    "MgrPlatform.PluginSdk.Placement": "MgrPlatform.PluginSdk/Placement",
    "MgrPlatform.PluginSdk.Testing": "MgrPlatform.PluginSdk.Testing",
}
DOCUMENTED = re.compile(r"""
    ^(?P<xml>(?:[ ]*///.*\n)+)
    (?:[ ]*\[(?s:.*?)\]\n|\#.*\n)*                # attributes and pragmas
    (?P<indent>[ ]*)
    (?P<code>\w+(?:[ ]=[ ].*)?(?=,\n)             # an enum member,
      | (?s:.*?)(?=\s*(?:[{;]|=>|:[ ](?:base|this)\()))  # or everything before the body
    (?P<accessors>[ ]\{[ ]get;.*?\})?
    (?P<default>[ ]=[ ](?:"\w+"|true|\d+)(?=;))?
""", re.M | re.X)
# The generator's description of a field that the schema does not describe. The property's name already shows it.
KEY_ONLY = re.compile(r"The key `\w+`\.")
TYPE = re.compile(r"\b(?:class|record struct|record|struct|enum|interface) (\w+(?:<.*?>)?)")


def markdown(element: ElementTree.Element) -> str:
    text = element.text or ""
    for child in element:
        if child.tag == "para":
            text += f"\n\n{markdown(child)}\n\n"
        elif child.tag == "list":
            text += "\n\n" + "".join(f"- {markdown(item)}\n" for item in child) + "\n"
        else:
            reference = "".join(child.attrib.values()).replace("{", "<").replace("}", ">")
            text += f"`{child.text or reference}`"
        text += child.tail or ""
    return text.strip()


def description(comment: str, is_type: bool = False) -> str:
    root = ElementTree.fromstring("<doc>" + " ".join(comment.replace("///", "").split()) + "</doc>")
    paragraphs, details = [], []
    for element in root:
        if element.tag in ("summary", "remarks"):
            paragraphs.append(markdown(element))
        elif element.tag in ("param", "typeparam") and element.get("name") not in ("ct", "cancellationToken"):
            details.append(f"- `{element.get('name')}`: {markdown(element)}")
        elif element.tag == "returns":
            details.append(f"- Returns: {markdown(element)}")
        elif element.tag == "exception":
            details.append(f"- Throws `{element.get('cref')}`: {markdown(element)}")
    if details and is_type:
        paragraphs.append("Parameters:")
    return "\n\n".join([*paragraphs, "\n".join(details)]).strip()


def signature_of(match: re.Match[str]) -> str:
    signature = one_line(match["code"]) + (match["accessors"] or "") + (match["default"] or "")
    return re.sub(r"(private|internal) (set|init); |\b(public|internal|async|partial) ", "", signature)


def member_of(match: re.Match[str]) -> Declaration:
    return Declaration("", signature_of(match), description(match["xml"]))


def declarations(path: Path) -> Iterator[Declaration]:
    owner = None
    for match in DOCUMENTED.finditer(path.read_text(encoding="utf-8")):
        code = one_line(match["code"])
        is_public = code.startswith(("public ", "protected "))
        if not match["indent"]:
            owner = None
            if is_public:
                owner = Declaration(TYPE.findall(code)[0], signature_of(match), description(match["xml"], is_type=True))
                yield owner
        elif owner and len(match["indent"]) == 4 and (is_public or owner.signature.startswith(("enum ", "interface "))):
            owner.members.append(member_of(match))


def document_types() -> Iterator[Declaration]:
    folder = SDK / "dotnet" / NAMESPACES[DOCUMENTS]
    for path in sorted(folder.glob("Generated/*.cs")):
        for found in list(declarations(path)):  # The members are added after a type is yielded.
            for member in found.members:
                member.signature = member.signature.partition(" { get;")[0]
                member.doc = "" if KEY_ONLY.fullmatch(member.doc) else member.doc
            other_part = folder / path.name
            if other_part.exists():
                found.members += [member_of(match) for match in DOCUMENTED.finditer(other_part.read_text(encoding="utf-8"))]
            yield found


def read() -> Api:
    api = {namespace: [found for path in sorted((SDK / "dotnet" / folder).glob("*.cs")) for found in declarations(path)]
           for namespace, folder in NAMESPACES.items()}
    for namespace, folder in NAMESPACES.items():
        generated = sorted((SDK / "dotnet" / folder).glob("Generated/*.cs"))
        api[namespace] += document_types() if namespace == DOCUMENTS else [found for path in generated for found in declarations(path)]
    return api
