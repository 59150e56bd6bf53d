"""Judges the history of one volume. It reads no file and runs no command, and knows nothing of shoal's design."""
import re
from dataclasses import dataclass
from typing import NamedTuple

from violations import Violation


def records_in(content):
    """A record is its number in the volume and the mark of the container that wrote it."""
    return [record.decode() for record in re.findall(rb"(\d{6}-[0-9a-f]{8})\n", content)]


def mark_of(record):
    return record.partition("-")[2]


def describe(records):
    return f"{len(records)} records ({min(records)} to {max(records)})"


@dataclass
class Writer:
    """One start of a container."""
    node: str
    directory: str
    records: set  # the acknowledged records that it has found or written
    followed_by: str = ""  # the mark of a later writer in the same directory


class Consent(NamedTuple):
    """A person or a policy allows one start on older data."""
    required: frozenset  # the records that this data must still have
    lost_node: str  # if set, it only allows another node to take over from this one


class Checker:
    def __init__(self, name):
        self.name = name
        self.writers = {}  # by their marks
        self.current = Writer("", "", set())  # the writer whose data the next one must have
        self.acknowledged = {}  # the time of each record
        self.written_off = set()
        self.consents = []
        self.unaware_node = None  # It cannot know of the volume, so it may create another, which must not prevail.

    def allow_older(self, required=(), lost_node=""):
        self.consents.append(Consent(frozenset(required) & self.current.records, lost_node))

    def end_consents(self):
        self.consents, self.unaware_node = [], None

    def records_before(self, time):
        return {record for record in self.current.records if self.acknowledged[record] < time}

    def started(self, mark, node, directory, found):
        for earlier in self.writers.values():
            if (earlier.node, earlier.directory) == (node, directory):
                earlier.followed_by = mark
        writer = self.writers[mark] = Writer(node, directory, self.acknowledged.keys() & found)
        if node == self.unaware_node:
            return
        if not self.current.records <= writer.records:
            self._use_consent(writer)
        self.current = writer

    def _use_consent(self, writer):
        consents = [one for one in self.consents
                    if not one.lost_node or self.current.node == one.lost_node != writer.node]
        for consent in consents:
            if consent.required <= writer.records:
                self.consents.remove(consent)
                return
        story = f"{self.name} has started on {writer.node} with {len(writer.records)} records, and lacks"
        if consents:
            raise Violation("Complete copies", f"{story} {describe(consents[0].required - writer.records)} "
                            "that the standby or backup was said to have")
        raise Violation("No silent rollback",
                        f"{story} {describe(self.current.records - writer.records)} that it had on {self.current.node}")

    def wrote(self, record, time):
        writer = self.writers[mark_of(record)]
        writer.records.add(record)
        self.acknowledged[record] = time
        if writer.followed_by:
            raise Violation("One writer", f"{self.name} has written {record} on {writer.node} after the container "
                            f"{writer.followed_by} had started in the same directory")

    def check_answer(self, records, asked):
        """Passes if the current writer has answered, with all that it had acknowledged at the time of the request."""
        missing = self.records_before(asked) - set(records)
        assert not missing, f"No silent rollback: {self.name} answers without {describe(missing)}"
        assert records and self.writers.get(mark_of(records[-1])) is self.current, \
            f"Recovery: the newest container of {self.name} has not answered"

    def missing_from(self, stored):
        return self.acknowledged.keys() - self.written_off - stored

    def write_off(self, surviving):
        """A disk was destroyed, or a person has deleted data. Only the surviving records must still be kept."""
        self.written_off |= self.missing_from(surviving)

    def check_stored(self, stored):
        missing = self.missing_from(stored)
        assert not missing, f"No loss: no disk and no backup has {describe(missing)} of {self.name}"
