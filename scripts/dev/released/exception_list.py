"""Reads the exceptions to the released tests. The file itself describes its format."""
import tomllib
from dataclasses import dataclass, field
from pathlib import Path

PATH = Path("tests/fixtures/released/exceptions.toml")
KINDS = ("corrected", "default", "text", "internal", "race", "superseded")


class Unusable(Exception):
    """The tests cannot be run. The message says why."""


@dataclass
class Excepted:
    """What differs for one test case of one release."""
    whole: bool = False
    must_fail: bool = False  # without its exception
    replacements: list[tuple[str, str]] = field(default_factory=list)


def read(releases: list[str]) -> dict[str, dict[str, Excepted]]:
    """Returns the excepted cases of each release, by names such as `test_api.Api.test_routes`."""
    try:
        document = tomllib.loads(PATH.read_text(encoding="utf-8"))
    except (OSError, tomllib.TOMLDecodeError) as error:
        raise Unusable(f"{PATH}: {error}") from error
    if set(document) - {"exception"}:
        raise Unusable(f"{PATH}: every entry must begin with [[exception]]")
    found: dict[str, dict[str, Excepted]] = {release: {} for release in releases}
    for number, entry in enumerate(document.get("exception", []), 1):
        where = f"{PATH}: exception {number}"
        if set(entry) - {"intermittent"} != {"kind", "reason", "releases", "cases"} or not all(entry.values()):
            raise Unusable(f"{where} must have exactly a kind, a reason, releases and cases")
        if entry["kind"] not in KINDS:
            raise Unusable(f"{where}: the kind must be one of {', '.join(KINDS)}")
        for release in entry["releases"]:
            if release not in found:
                raise Unusable(f"{where}: there is no release {release}")
            for row in entry["cases"]:
                if not isinstance(row, list) or len(row) not in (1, 3):
                    raise Unusable(f"{where}: {row} is neither [CASE] nor [CASE, OLD, NEW]")
                excepted = found[release].setdefault(row[0], Excepted())
                excepted.must_fail |= entry["kind"] != "race" and not entry.get("intermittent")
                if len(row) == 1:
                    excepted.whole = True
                else:
                    excepted.replacements.append((row[1], row[2]))
    return found
