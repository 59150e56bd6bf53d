"""A name server that stands for the one of the hosts in a world (scripts/lab), as a router's would."""
import os
import socket
import struct
import subprocess
import tempfile
import threading

import lab

ADDRESS = "192.0.2.77"  # of every name that it knows


def answer(question, names):
    parts, end = [], 12
    while question[end]:
        parts.append(question[end + 1:end + 1 + question[end]].decode().lower())
        end += 1 + question[end]
    known = ".".join(parts) in names
    has_record = known and question[end + 1:end + 3] == b"\0\1"
    record = struct.pack("!HHHIH", 0xc00c, 1, 1, 1, 4) + socket.inet_aton(ADDRESS) if has_record else b""
    head = struct.pack("!5H", 0x8180 if known else 0x8183, 1, has_record, 0, 0)
    return question[:2] + head + question[12:end + 5] + record


def serve(*names):
    """From now on /etc/resolv.conf names a server that knows these names. Both end with the world."""
    listener = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    listener.bind((lab.OUTSIDE, 53))

    def loop():
        while True:
            question, asker = listener.recvfrom(4096)
            listener.sendto(answer(question, names), asker)

    threading.Thread(target=loop, daemon=True).start()
    target = os.path.realpath("/etc/resolv.conf")
    if target.startswith("/run/"):  # The world's /run is its own, and empty.
        os.makedirs(os.path.dirname(target), exist_ok=True)
        os.mknod(target)
    with tempfile.NamedTemporaryFile("w", delete=False) as file:
        file.write(f"nameserver {lab.OUTSIDE}\n")
    subprocess.run(["mount", "--bind", file.name, target], check=True)
