"""How much a class holds: its private functions and data members, all of which see each other.

A class that is spread over several files keeps the rule on sizes and is no smaller for it. What has grown too
large is given parts with a state of their own.
"""
import re

FUNCTIONS_MAX, MEMBERS_MAX = 25, 15
# Classes that are larger, with what they had when they were last looked at. They may only shrink: whoever makes
# one smaller writes the new number here, and takes it off the list at last.
LARGER = {
    "membership/membership.h:Membership": (93, 55),
    "store/store.h:Store": (51, 32),
    "placement/executor/executor.h:Executor": (46, 33),
    "placement/coordinator/coordinator.h:Coordinator": (47, 15),
    "node/agent/agent.h:Agent": (41, 17),
    "chaos/oracles.h:Oracles": (38, 14),
    "node/platform/net/stream.h:Stream": (17, 23),
    "node/platform/net/transport_impl.h:Transport": (26, 17),
    "chaos/crowd/crowd.h:Crowd": (21, 19),
    "node/platform/http/connection.h:Connection": (19, 18),
    "node/platform/http/message_parser.h:MessageParser": (7, 17),
    "store/own_log.h:OwnLog": (7, 18),
}

_CLASS = re.compile(r"^(\s*)class (?:\[\[\w+\]\] )?(\w+)[^;{]*\{\s*$")
_ACCESS = re.compile(r"^\s*(public|protected|private):")
_COMMENT = re.compile(r"//.*")
_MEMBER = re.compile(r"\b\w+_(\{.*\}| = .*)?;$")
_NEITHER = re.compile(r"^(using|friend|struct|class|enum|static constexpr|static_assert|template\b.*\b(struct|class) )")


def _statements(lines):
    """Of one class, without what is inside of braces: (access, text)."""
    access, depth, text = "private", 0, ""
    for line in lines:
        line = _COMMENT.sub("", line).rstrip()
        if not line:
            continue
        if depth == 0 and not text and _ACCESS.match(line):
            access = _ACCESS.match(line).group(1)
            continue
        text += " " + line.strip()
        depth += line.count("{") - line.count("}")
        if depth == 0 and (text.endswith(";") or text.endswith("}")):
            yield access, text.strip()
            text = ""


def classes(lines):
    """(name, private functions, data members) of every class that is defined at the outermost level."""
    number = 0
    while number < len(lines):
        opening = _CLASS.match(lines[number])
        number += 1
        if not opening:
            continue
        end = next((i for i in range(number, len(lines)) if lines[i].startswith(opening.group(1) + "};")), len(lines))
        functions = members = 0
        for access, text in _statements(lines[number:end]):
            if _NEITHER.match(text):
                continue
            if _MEMBER.search(text):
                members += 1
            elif "(" in text and access == "private":
                functions += 1
        yield opening.group(2), functions, members
        number = end


def complaints(path, lines, larger=None):
    """One for each class that is too large, and for each on the list that has become smaller."""
    larger = LARGER if larger is None else larger
    for name, functions, members in classes(lines):
        known = larger.get(f"{path}:{name}")
        most = known or (FUNCTIONS_MAX, MEMBERS_MAX)
        found = (functions, members)
        if functions > most[0] or members > most[1]:
            yield (f"{path}: class {name} has {functions} private functions and {members} members (at most {most[0]} "
                   f"and {most[1]}): give it parts with a state of their own")
        elif known and found != known:
            yield f"{path}: class {name} has {functions} and {members} by now: write that into tests/house/classes.py"
