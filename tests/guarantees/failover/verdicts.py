"""Judges the rows that a fault has cost. Every time here is measured, so a slow machine causes no violation."""
from typing import NamedTuple

from violations import Violation


class Forecast(NamedTuple):
    """What `doctor --failover` has said about the database, for a power cut of its node."""
    asked: float  # the time before the command began
    code: int
    outcome: str
    loss: float  # in seconds
    weaknesses: tuple = ()

    @property
    def takes_over(self):
        return self.outcome == "takes-over"

    def __str__(self):
        loss = f", losing up to {self.loss:.0f} s" if self.takes_over else ""
        return f"{self.outcome}{loss}, exit {self.code}, weaknesses {list(self.weaknesses)}"


def describe(lost):
    return f"{len(lost)} acknowledged rows are lost (from {lost[0].number} to {lost[-1].number})"


def judge_no_loss(lost, guarantee):
    if lost:
        raise Violation(guarantee, describe(lost))


def judge_takeover(lost, forecast, max_loss, cut, off):
    """The power cut began at the time `cut`, and was complete at `off`. `lost` has the oldest row first."""
    if not lost:
        return
    if later := [row for row in lost if row.sent > off]:
        raise Violation("Bounded loss", f"{describe(later)}, although they were written after the power cut")
    oldest = lost[0].acknowledged
    if cut - oldest > max_loss:
        raise Violation("Bounded loss", f"{describe(lost)}, the oldest from {cut - oldest:.1f} s before the power cut; "
                                        f"max_loss is {max_loss} s, and the forecast was: {forecast}")
    if forecast.takes_over and forecast.asked - oldest > forecast.loss:
        raise Violation("True forecast", f"{describe(lost)}, the oldest from {forecast.asked - oldest:.1f} s before "
                                         f"the forecast, which was: {forecast}")


def judge_refusal(forecast, max_loss, seen):
    """A standby has called its copy too old at the time `seen`. The copy may have aged since the forecast."""
    if forecast.takes_over and forecast.loss + seen - forecast.asked <= max_loss:
        raise Violation("True forecast", f"the standby calls its copy older than {max_loss} s, "
                                         f"{seen - forecast.asked:.0f} s after the forecast: {forecast}")


def judge_failing_standby(forecast):
    if forecast.code != 4 or "standby-not-ready" not in forecast.weaknesses:
        raise Violation("True forecast", f"the rounds of every standby fail, but the forecast was: {forecast}")
