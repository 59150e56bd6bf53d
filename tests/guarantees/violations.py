"""Broken guarantees, and the faults of shoal that are known to break them."""
import re
from typing import NamedTuple


class Violation(Exception):
    """Unlike a failed assertion, this is never retried. The guarantee is named as in docs/guarantees.md."""

    def __init__(self, guarantee, evidence):
        super().__init__(f"{guarantee}: {evidence}")


class KnownFault(NamedTuple):
    action: str
    pattern: str  # a regular expression that the failure's message contains
    description: str


# This list only shrinks: remove an entry with its fix. A seed that meets one of these ends there, and does not fail.
KNOWN_FAULTS = ()


def known_fault(action, message, faults=KNOWN_FAULTS):
    return next((fault for fault in faults if fault.action == action and re.search(fault.pattern, message)), None)
