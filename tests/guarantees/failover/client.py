"""A client that writes numbered rows through the floating address, and remembers which were acknowledged."""
import contextlib
import http.client
import itertools
import threading
import time
from typing import NamedTuple

from lab import FLOATING

PAUSE_SECONDS = 0.3


class Row(NamedTuple):
    number: int
    version: int  # of the web service that wrote it
    sent: float  # Both are times of `time.monotonic`.
    acknowledged: float


def ask(query, timeout):
    with contextlib.closing(http.client.HTTPConnection(FLOATING, 80, timeout=timeout)) as connection:
        connection.request("GET", f"/cgi-bin/do?{query}")
        answer = connection.getresponse()
        return answer.read().decode(errors="replace").strip() if answer.status == 200 else f"status {answer.status}"


class Client:
    def __init__(self, log):
        self.log, self.rows, self.last_answer = log, [], "nothing"
        self.written_off = set()  # the rows whose loss has been judged

    def start(self):
        threading.Thread(target=self._write_forever, daemon=True).start()

    def check_writes(self, after, guarantee="Recovery"):
        """Returns the newest row, which must have been sent after that time."""
        assert self.rows and self.rows[-1].sent > after, f"{guarantee}: writes are answered with: {self.last_answer}"
        return self.rows[-1]

    def missing(self):
        """The acknowledged rows that the site lacks and that are not written off, with the oldest first."""
        expected = [row for row in list(self.rows) if row not in self.written_off]
        answer = ask("select", timeout=30)
        assert answer.endswith("end"), f"Recovery: a query is answered with: {answer[-100:]}"
        stored = set(answer.replace("\0", " ").split())  # A power cut can leave zeros in place of an unsynced row.
        return [row for row in expected if str(row.number) not in stored]

    def _write_forever(self):
        for number in itertools.count(1):
            sent = time.monotonic()
            try:
                self.last_answer = ask(f"insert,{number}", timeout=3)
            except (OSError, http.client.HTTPException) as error:
                self.last_answer = repr(error)
            if self.last_answer.startswith(f"stored {number} "):
                self.rows.append(Row(number, int(self.last_answer.split()[2]), sent, time.monotonic()))
            with open(self.log, "a", encoding="utf-8") as log:
                print(time.strftime("%H:%M:%S", time.gmtime()), number, self.last_answer, file=log)
            time.sleep(PAUSE_SECONDS)  # This sets the rate of writes.
