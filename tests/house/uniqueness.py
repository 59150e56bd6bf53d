"""What the product implements once, and the only files that may contain it."""
import os
import re

PRODUCT = ("cli", "membership", "node", "placement", "store", "trust")
# Static programs that link nothing of shoal.
EXEMPT = "node/containerd/helpers/"

# A pattern, the files that may match it, and what all others use instead. `.fork()` is a method of Random.
ONCE = (
    (r"(?<![\w.>])(?<!Random )(v?fork|posix_spawnp?|f?exec[lv]p?e?|execveat|popen|system)\(",
     ("node/os/process.cpp",), "start processes with os::Process"),
    (r"\bclass \w*Descriptor\b(?!;)", ("node/os/descriptor.h",), "own file descriptors with os::Descriptor"),
    (r"^(\[\[nodiscard\]\] |inline |static |constexpr )*(char|std::\S+) "
     r"(lower|upper|trim|split|join|hex_encode|url_escaped|parse_number)\(|\bto(lower|upper)\(",
     ("node/base/ascii.h",), "use the string helpers of node/base/ascii.h"),
)


def _sources(root):
    for top in PRODUCT:
        for folder, _, names in sorted(os.walk(os.path.join(root, top))):
            for name in sorted(names):
                path = os.path.relpath(os.path.join(folder, name), root)
                if name.endswith((".h", ".cpp")) and not path.startswith(EXEMPT):
                    yield path


def implemented_once(root):
    """Yields a complaint for each second implementation."""
    for path in _sources(root):
        with open(os.path.join(root, path), encoding="utf-8", errors="replace") as file:
            code = re.sub(r'"(?:\\.|[^"\\\n])*"|//.*', "", file.read())
        for pattern, allowed, instead in ONCE:
            if path in allowed:
                continue
            for found in re.finditer(pattern, code, re.MULTILINE):
                line = code.count("\n", 0, found.start()) + 1
                yield f"{path}:{line}: '{found.group()}': {instead}"
