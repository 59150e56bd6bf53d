"""Both ends of a measured TCP connection. `traffic.py` serves one at a time; its first byte says what is wanted."""
import contextlib
import socket
import statistics
import struct
import time
from collections.abc import Callable

PORT = 9000
ECHO, STREAM = b"e", b"s"
BLOCK = 1 << 20
PATIENCE = 60
Target = tuple[str, int]


def connect(to: Target) -> socket.socket:
    door = socket.socket()
    # Ended by a reset, so that no sample finds the ports of an earlier one taken.
    door.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    # Python's own timeouts cost a system call more each time.
    for option in (socket.SO_RCVTIMEO, socket.SO_SNDTIMEO):
        door.setsockopt(socket.SOL_SOCKET, option, struct.pack("ll", PATIENCE, 0))
    door.connect(to)
    return door


def exchange(door: socket.socket) -> None:
    door.send(ECHO)
    if door.recv(1) != ECHO:
        raise ConnectionError("closed without an answer")


def microseconds(act: Callable[[], None], seconds: float) -> float:
    """The median of doing it again and again."""
    times = [time.perf_counter()]
    while times[-1] < times[0] + seconds:
        act()
        times.append(time.perf_counter())
    return statistics.median(after - before for before, after in zip(times, times[1:])) * 1e6


def round_trip(to: Target, seconds: float) -> float:
    with connect(to) as door:
        return microseconds(lambda: exchange(door), seconds)


def new_connection(to: Target, seconds: float) -> float:
    def once() -> None:
        with connect(to) as door:
            exchange(door)

    return microseconds(once, seconds)


def gigabits(to: Target, seconds: float) -> float:
    block, count = bytearray(BLOCK), 0
    with connect(to) as door:
        exchange(door)
        began = time.perf_counter()
        door.send(STREAM)
        while (took := time.perf_counter() - began) < seconds:
            if not (more := door.recv_into(block)):
                raise ConnectionError("the stream ended")
            count += more
    return count * 8 / took / 1e9


def serve() -> None:
    block = bytes(BLOCK)
    with socket.create_server(("", PORT)) as server:
        while True:
            with contextlib.suppress(ConnectionError), server.accept()[0] as door:
                while (wanted := door.recv(1)) == ECHO:
                    door.send(ECHO)
                while wanted == STREAM:
                    door.sendall(block)


if __name__ == "__main__":
    serve()
