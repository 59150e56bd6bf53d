"""Reads the commands of a page of the manual, and compares their output with what the page shows."""
import re

PROMPT = re.compile(r"^(\w*)\$ (.*)\n", re.M)
# Patterns for what differs from run to run, and their replacements. They apply to the page and to the output alike.
VARYING = (
    (r"\d{4}-\d\d-\d\dT[\d:.]+Z", "TIME"),
    (r"\d{4}-\d\d-\d\dT[\d:.]+\+\d\d:00", "LOCAL-TIME"),
    (r"\b([0-9a-f]{8}|[0-9a-f]{12}|[0-9a-f]{32})\b", "ID"),
    (r"(?<!about )(?<!up to )\b(\d+(\.\d+)?(ms|s|m))+\b", "DURATION"),
    (r"\b\d+(\.\d+)? ?([KM]i)?B\b", "SIZE"),
    (r"\b10\.\d{3}\.\d+\.\d+", "CONTAINER-ADDRESS"),
    # A busy node can confirm a write too late for the answer.
    (r"warning: the write is stored on .*; replication continues\n", ""),
    (r"stored on \d of ", "stored on "),
    (r"still waiting for\n(\S+: .*\n)+", ""),
)
# The pages leave out the advice that follows a result.
ADVICE = re.compile(r"^ *(next|note|try): .*\n", re.M)
ANY_NODE = (r"\bn\d\b", "NODE")
ANY_REPLICA = (r"/web\.\d", "/web.N")
# `shoal status` also warns about the machine of the test, such as its disk.
OTHER_WARNINGS = (r"warning: (?!volume ).*\n", "")


def commands(section):
    """(machine, command, output shown) of each command in the section's console blocks."""
    for block in blocks(section, "console"):
        before, *parts = PROMPT.split(block)
        assert not before, f"a command without a prompt: {before}"
        yield from zip(parts[::3], parts[1::3], parts[2::3])


def blocks(page, language=r"\w+"):
    return re.findall(rf"```{language}\n(.*?)```", page, re.S)


def mentions(page):
    """The commands in the page's sentences and tables."""
    spans = re.findall(r"`(.*?)`", re.sub(r"```.*?```", "", page, flags=re.S), re.S)
    return {" ".join(span.split()) for span in spans if re.match(r"(shoal|sudo|systemctl|journalctl|dpkg)\s", span)}


def normalised(text, varying):
    for pattern, replacement in (*VARYING, *varying):
        text = re.sub(pattern, replacement, text)
    return [" ".join(line.split()) for line in text.splitlines()]


def matches(shown, output, varying=(), any_order=False):
    """A line `...` stands for any number of lines. `any_order` applies to the lines between two of those."""
    arranged = sorted if any_order else list

    def fits(wanted, lines):
        if "..." not in wanted:
            return arranged(wanted) == arranged(lines)
        gap = wanted.index("...")
        return fits(wanted[:gap], lines[:gap]) and any(
            fits(wanted[gap + 1:], lines[start:]) for start in range(gap, len(lines) + 1))

    return fits(normalised(shown, varying), normalised(ADVICE.sub("", output), varying))
