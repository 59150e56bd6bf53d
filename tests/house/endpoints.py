"""What the compiler cannot check about the declarations in node/api/endpoints. rules.py lists these rules."""
import collections
import re

from sources import SOURCES, files

FOLDER = "node/api/endpoints/"
_LITERAL_OR_COMMENT = re.compile(r"""('\\?"'|"(?:\\.|[^"\\\n])*")|//.*""")
_ENDPOINT = re.compile(r'\b(k\w+)\{\s*"([A-Z]+)",\s*"(/[^"]*)",\s*Permission::(\w+)')
_STRUCT = re.compile(r"^struct (\w+)(?: : ([\w, ]+))? \{(\};|.*?^\};)", re.M | re.S)
_TABLE = re.compile(r'^SHOAL_(?:FIELDS\(|SCHEMA\(\s*"\w+",)\s*(\w+)(.*?)\);$', re.M | re.S)
_ROW = re.compile(r"\b(?:ROW|FLAT|BASE)\((\w+)")
_DATA_MEMBER = re.compile(r"^    (?!static |using |enum )\w[\w:<>, ]* (\w+)(?:\{.*\}| =\s[^;]*)?;", re.M)


def _code(root, folder):
    """(path, text without comments) of each source in the folder."""
    for path, lines in files(root, SOURCES):
        if path.startswith(folder):
            yield path, _LITERAL_OR_COMMENT.sub(r"\1", "\n".join(lines))


def declared(root):
    """(file, constant, method, path, permission) of each endpoint."""
    for path, code in _code(root, FOLDER):
        for found in _ENDPOINT.findall(code):
            yield (path, *found)


def path_literals(root):
    for path, code in _code(root, "cli/"):
        for number, line in enumerate(code.split("\n"), 1):
            if "/v1/" in line:
                yield f"{path}:{number}: spells a path of the API: use its endpoint in {FOLDER}"


def routed_endpoints(root):
    routes = collections.Counter(name for _, code in _code(root, "node/")
                                 for name in re.findall(r"\broute<\s*api::(k\w+)", code))
    for path, name, *_ in declared(root):
        if routes[name] != 1:
            yield f"{path}: {name} has {routes[name]} routes: give it one route<> in its feature"


def write_permissions(root):
    """The role read changes nothing but its own sessions of the web page."""
    for path, name, method, pattern, permission in declared(root):
        if method != "GET" and permission.startswith("View") and not pattern.startswith("/v1/sessions"):
            yield f"{path}: {name} is a write, so it needs another permission than {permission}"


def complete_tables(root):
    """A member without a row is silently neither sent nor read."""
    for path, code in _code(root, FOLDER):
        rows = {struct: set(_ROW.findall(table)) for struct, table in _TABLE.findall(code)}
        structs = _STRUCT.findall(code)
        members = {struct: set(_DATA_MEMBER.findall(body)) for struct, _, body in structs}
        bases = {struct: re.findall(r"\w+", names) for struct, names, _ in structs}
        for struct in members:
            # The structs that derive from a base without a table each select some of its members.
            owners = [struct] if struct in rows else [other for other in bases if struct in bases[other]]
            listed = {row for owner in owners for row in rows.get(owner, ())}
            missing = members[struct] - listed
            # Any other base needs BASE(), or a row for each of its members.
            missing |= {base for base in bases[struct] if base not in listed
                        and (base not in members or (base in rows and members[base] - listed))}
            for member in sorted(missing):
                yield f"{path}: {struct}::{member} is missing from the table of its struct"
