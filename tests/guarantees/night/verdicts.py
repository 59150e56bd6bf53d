"""Judges requests, forecasts and times. It reads no clock and runs no command."""
import itertools
from collections import Counter
from dataclasses import dataclass
from typing import NamedTuple

from violations import Violation

DEFAULT_QUIET_SECONDS = 120
FLAP_SECONDS = 60
LONGEST_GAP_SECONDS, LONGEST_RECOVERY_SECONDS = 3, 240


@dataclass
class Request:
    sent: float
    ended: float = 0  # It stays 0 until the request has succeeded or failed.
    error: str = ""

    @property
    def succeeded(self):
        return bool(self.ended) and not self.error


class Cut(NamedTuple):
    """The seconds that one power cut has cost."""
    node: str
    web: float  # the longest gap at a surviving node
    address: float
    database: float
    recovery: float  # from the return of the power until the forecast is as good as at the start
    had_database: bool = False


def longest_gap(requests, began, ended):
    """The longest time between those two without a successful answer."""
    answers = sorted(one.ended for one in requests if one.succeeded and began < one.ended < ended)
    return max(later - earlier for earlier, later in itertools.pairwise([began, *answers, ended]))


def lost_outside(requests, outages):
    """The failed requests that were in progress during none of these spans of time."""
    return [one for one in requests
            if one.error and not any(one.sent < ended and one.ended > began for began, ended in outages)]


class Protection(NamedTuple):
    """A forecast without the names of nodes, so it does not matter which node has which role."""
    outcomes: Counter
    flaws: Counter

    @classmethod
    def of(cls, forecast, ignored_job):
        """`forecast` is the response to GET /v1/failover."""
        def entries(lists):
            return [one for one in itertools.chain(*lists) if one.get("job") != ignored_job]

        nodes = forecast["nodes"]
        outcomes = Counter(f"{one['job']} {one['outcome']} with {one['remaining']} left"
                           for one in entries(node["jobs"] for node in nodes))
        outcomes.update(f"{one['address']} {'moves' if one['survives'] else 'is lost'}"
                        for one in forecast["addresses"])
        flaws = Counter(f"{one['code']} {one.get('job', '')}".strip()
                        for one in entries([forecast["advice"], *(node["weaknesses"] for node in nodes)]))
        flaws.update("absent node" for _ in forecast["absent"])
        return cls(outcomes, flaws)

    def is_as_good_as(self, other):
        return self.outcomes == other.outcomes and self.flaws <= other.flaws

    def __str__(self):
        return f"{', '.join(sorted(self.outcomes.elements()))}; weaknesses and advice: {sorted(self.flaws.elements())}"


def judge_times(cuts):
    for number, cut in enumerate(cuts, 1):
        if cut.web > LONGEST_GAP_SECONDS:
            raise Violation("Spare replicas", f"in cut {number}, a surviving node gave no answer for {cut.web:.1f} s")
        if cut.recovery > LONGEST_RECOVERY_SECONDS:
            raise Violation("Renewed protection", f"after cut {number}, the forecast needed {cut.recovery:.0f} s")
