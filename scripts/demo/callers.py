"""Callers that ask a service again and again from containers or from outside, and what became of each request.

    callers.py ADDRESS PORT PATIENCE    asks until its input ends, then prints [[began, failure or ""], ...]
"""
import asyncio
import json
import os
import subprocess
import sys
import time
from typing import NamedTuple

EVERY = 0.1  # seconds from one request to the next, whatever becomes of them


class Request(NamedTuple):
    began: float  # on the clock that time.monotonic() reads in every process
    failure: str  # empty: it was answered


class Caller:
    """One that is asking, and waits so many seconds for each answer."""

    def __init__(self, inside: list[str], address: str, port: int, patience: float) -> None:
        words = [*inside, sys.executable, __file__, address, str(port), str(patience)]
        self.process = subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True)
        assert self.process.stdout
        self.process.stdout.readline()

    @classmethod
    def from_container(cls, pid: int, service: str, port: int, patience: float) -> "Caller":
        return cls(["nsenter", "--target", str(pid), "--net"], address_of(pid, service), port, patience)

    @classmethod
    def from_outside(cls, address: str, port: int, patience: float) -> "Caller":
        return cls([], address, port, patience)

    def requests(self) -> list[Request]:
        """All of them; it asks no more."""
        told, _ = self.process.communicate()
        return [Request(*one) for one in json.loads(told)]

    def end(self) -> None:
        """Whatever it is doing."""
        with self.process:
            self.process.kill()


def address_of(pid: int, name: str) -> str:
    """What a container knows a service by."""
    with open(f"/proc/{pid}/root/etc/hosts", encoding="utf-8") as file:
        rows = [line.partition("#")[0].split() for line in file]
    return next(row[0] for row in rows if name in row[1:])


async def fetch(address: str, port: int) -> str:
    reader, writer = await asyncio.open_connection(address, port)
    try:
        writer.write(b"GET / HTTP/1.0\r\n\r\n")
        told = await reader.read()
        # Whether it has such a page is not the question.
        return "" if told.startswith(b"HTTP/1") else f"answered {told[:40]!r}"
    finally:
        writer.close()


async def ask(address: str, port: int, patience: float, into: list[Request]) -> None:
    began = time.monotonic()
    try:
        failure = await asyncio.wait_for(fetch(address, port), patience)
    except asyncio.TimeoutError:
        failure = "no answer"
    except OSError as wrong:
        failure = os.strerror(wrong.errno) if wrong.errno else type(wrong).__name__
    into.append(Request(began, failure))


async def main(address: str, port: int, patience: float) -> None:
    out: list[Request] = []
    over = asyncio.get_running_loop().run_in_executor(None, sys.stdin.read)
    asked = []
    print("asking", flush=True)
    while not over.done():
        asked.append(asyncio.create_task(ask(address, port, patience, out)))
        await asyncio.sleep(EVERY)
    await asyncio.gather(*asked)
    print(json.dumps(sorted(out)))


if __name__ == "__main__":
    asyncio.run(main(sys.argv[1], int(sys.argv[2]), float(sys.argv[3])))
