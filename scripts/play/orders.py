"""Carries out what the small commands of a playground's shell ask for: they cannot reach the agents, which
are children of this process."""
import json
import os
import socketserver
import threading
from typing import Callable

from cluster import Failed, Member

# The nodes whose links come up again when they start.
_powered_off: set[str] = set()


class Refused(Exception):
    """Says why, and what would do."""


def _runs(member: Member) -> bool:
    return member.agent.process is not None and member.agent.process.poll() is None


def _running(member: Member) -> None:
    if not _runs(member):
        raise Refused(f"the agent of {member.name} is not running; start-node {member.name} starts it")


def _start(member: Member, *flags: str) -> str:
    if _runs(member):
        raise Refused(f"the agent of {member.name} is already running")
    member.agent.kill()  # Buries one that ended by itself.
    if member.name in _powered_off:
        _powered_off.remove(member.name)
        member.host.heal()
    member.agent.start(*flags)
    return f"{member.name}: its agent is running"


def _stop(member: Member) -> str:
    _running(member)
    member.agent.terminate()
    return f"{member.name}: its agent has stopped; its containers keep running"


def _kill(member: Member) -> str:
    _running(member)
    member.agent.kill()
    return f"{member.name}: its agent was killed; its containers keep running"


def _shut_down(member: Member) -> str:
    _running(member)
    member.shut_down()
    return f"{member.name}: drained and shut down; start-node {member.name} boots it"


def _power_off(member: Member) -> str:
    member.cut_power()
    _powered_off.add(member.name)
    return f"{member.name}: its processes were killed and its link is down; start-node {member.name} boots it"


def _cut(member: Member) -> str:
    member.host.cut()
    return f"{member.name}: disconnected from the network; heal-node {member.name} reconnects it"


def _heal(member: Member) -> str:
    member.host.heal()
    return f"{member.name}: connected to the network"


# By the names that order.py gives them.
ORDERS: dict[str, Callable[..., str]] = {
    "kill-node": _kill, "stop-node": _stop, "power-off": _power_off, "start-node": _start,
    "shut-down": _shut_down, "cut-node": _cut, "heal-node": _heal}


class Orders:
    """Takes orders at a socket, one at a time."""

    def __init__(self, members: list[Member], folder: str) -> None:
        self.members = {member.name: member for member in members}
        self.path = os.path.join(folder, "orders")

    def answer(self, name: str, node: str, flags: list[str]) -> dict[str, str]:
        try:
            return {"done": ORDERS[name](self.members[node], *flags)}
        except (Refused, Failed, AssertionError, OSError) as wrong:
            return {"refused": str(wrong)}

    def listen(self) -> None:
        orders = self

        class Handler(socketserver.StreamRequestHandler):
            def handle(self) -> None:
                wish = json.loads(self.rfile.readline())
                self.wfile.write(json.dumps(orders.answer(wish["order"], wish["node"], wish["flags"])).encode())

        server = socketserver.UnixStreamServer(self.path, Handler)
        threading.Thread(target=server.serve_forever, daemon=True).start()
