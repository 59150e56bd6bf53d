"""Writes the manual's route table and the web page's types from the OpenAPI document of the program $SHOAL."""
import json
import re
import tempfile
from collections.abc import Iterator
from pathlib import Path
from typing import Any

from harness import Node

Json = dict[str, Any]

ROOT = Path(__file__).resolve().parents[2]
MANUAL = ROOT / "docs/reference/api.md"
PAGE_TYPES = ROOT / "ui/src/core/api.gen.ts"
NOTICE = "`./dev api` generates this from the declarations in node/api/endpoints."
METHODS = ("GET", "POST", "PUT", "DELETE")
# The manual's terms for values of `x-who`.
CALLERS = {"everybody": "any caller", "not from another node": "local callers only",
           "on the UNIX socket alone": "UNIX socket only"}
SCALARS = {"string": "string", "number": "number", "integer": "number", "boolean": "boolean"}


def operations(document: Json) -> Iterator[tuple[str, str, Json]]:
    for path, methods in sorted(document["paths"].items()):
        for method in sorted(map(str.upper, methods), key=METHODS.index):
            yield method, path, methods[method.lower()]


def route_table(document: Json) -> str:
    table = "| Route | What it does | Availability |\n| --- | --- | --- |\n"
    for method, path, operation in operations(document):
        who: str = operation["x-who"]
        callers = [CALLERS.get(who, who)]
        callers += [f"`{one['name']}`: nodes only" for one in operation["parameters"]
                    if "other nodes" in one.get("description", "")]
        summary = operation["summary"].replace("|", r"\|")
        table += f"| `{method} {path}` | {summary} | {'; '.join(callers)} |\n"
    return table


def manual(document: Json) -> str:
    marker = f"<!-- {NOTICE} -->\n\n"
    text, count = re.subn(re.escape(marker) + r"(\|.*\n)*", lambda _: marker + route_table(document),
                          MANUAL.read_text(encoding="utf-8"))
    if count != 1:
        raise ValueError(f"{MANUAL} must have this line once, before its route table: {marker.strip()}")
    return text


def object_type(fields: dict[str, str]) -> str:
    lines = "".join(f"\n{name}: {kind};" for name, kind in fields.items())
    return "{" + lines.replace("\n", "\n  ") + "\n}"


def operand(schema: Json) -> str:
    """Returns the TypeScript type of a schema, in parentheses if it has an operator."""
    return f"({type_of(schema)})" if schema.keys() & {"nullable", "allOf", "anyOf", "enum"} else type_of(schema)


def type_of(schema: Json) -> str:
    if schema.get("nullable"):
        return type_of({**schema, "nullable": False}) + " | null"
    if "$ref" in schema:
        return str(schema["$ref"]).rsplit("/", 1)[1]
    if "allOf" in schema:
        # A part may only make fields of the other parts required.
        demands = [part for part in schema["allOf"] if part.keys() == {"required"}]
        whole = " & ".join(operand(part) for part in schema["allOf"] if part not in demands)
        names = " | ".join(json.dumps(name) for part in demands for name in part["required"])
        return f"{whole} & Required<Pick<{whole}, {names}>>" if names else whole
    if "anyOf" in schema:
        return " | ".join(map(type_of, schema["anyOf"]))
    if "enum" in schema:
        return " | ".join(map(json.dumps, schema["enum"]))
    if "items" in schema:
        return operand(schema["items"]) + "[]"
    if "properties" in schema:
        return object_type({name if name in schema.get("required", []) else f"{name}?": type_of(field)
                            for name, field in sorted(schema["properties"].items())})
    if "additionalProperties" in schema:
        return f"Record<string, {type_of(schema['additionalProperties'])}>"
    return "Record<string, unknown>" if schema["type"] == "object" else SCALARS[schema["type"]]


def page_types(document: Json) -> str:
    responses: dict[str, dict[str, str]] = {method: {} for method in METHODS}
    for method, path, operation in operations(document):
        content = operation["responses"].get("2XX", {}).get("content", {}).get("application/json")
        responses[method][json.dumps(path)] = type_of(content["schema"]) if content else "unknown"
    types = {"Responses": object_type({method: object_type(paths) for method, paths in responses.items()})}
    types |= {name: type_of(schema) for name, schema in sorted(document["components"]["schemas"].items())}
    return f"// {NOTICE}\n" + "".join(f"\nexport type {name} = {kind};\n" for name, kind in types.items())


def generate() -> dict[Path, str]:
    """Returns the text that each file must have."""
    with tempfile.TemporaryDirectory(prefix="shoal-") as directory:
        node = Node(directory, "a")
        try:
            status, document = node.start().api("GET", "/v1/openapi.json")
        finally:
            node.kill()
    if status != 200:
        raise RuntimeError(f"the agent responds with {status}: {document}")
    return {MANUAL: manual(document), PAGE_TYPES: page_types(document)}


def main() -> None:
    for path, text in generate().items():
        # Writing an unchanged file would make the build bundle the page again.
        if not path.exists() or path.read_text(encoding="utf-8") != text:
            path.write_text(text, encoding="utf-8")
            print(f"wrote {path.relative_to(ROOT)}")


if __name__ == "__main__":
    main()
