#!/usr/bin/env python3
"""The small commands of a playground's shell. Each is a link to this file; the link's name is the command."""
import json
import os
import socket
import subprocess
import sys

ORDERS = {
    "kill-node": "kill the node's agent with SIGKILL; its containers keep running",
    "stop-node": "stop the node's agent gracefully; its containers keep running",
    "shut-down": "shut the node down in order: drain it, stop its agent, then stop its containers",
    "power-off": "kill all of the node's processes and take its link down, like a power failure",
    "start-node": "start the node's agent again after any of these; agent flags can follow the name",
    "cut-node": "disconnect the node from the network (a network partition)",
    "heal-node": "reconnect the node to the network",
}
NAMES = [*ORDERS, "on-node", "load-servers", "help"]
SERVERS = "debian:12 mariadb:10 memcached:1 nginx:1 postgres:15 python:3 redis:7"
HELP = """\
  shoal ...            talks to n1, or to the next reachable node; see `shoal --help`
  on-node n2 COMMAND   run COMMAND in the network namespace of n2, where `shoal` talks to n2
{orders}
  load-servers         load {servers}
  exit                 leave the shell and remove all nodes and containers
Nodes: {nodes}. `curl n1:8080` reaches a published port. Agent log: {folder}/n1/log
"""


def fail(text: str, code: int = 1) -> None:
    print(f"{os.path.basename(sys.argv[0])}: {text}", file=sys.stderr)
    sys.exit(code)


def node_of(words: list[str]) -> str:
    nodes = os.environ["PLAY_NODES"].split()
    if not words or words[0] not in nodes:
        fail(f"{repr(words[0]) + ' is not a node' if words else 'specify a node'}; the nodes are {' '.join(nodes)}", 2)
    return words[0]


def order(name: str, node: str, flags: list[str]) -> None:
    if flags and name != "start-node":
        fail(f"unexpected argument {flags[0]!r}; specify only one node", 2)
    with socket.socket(socket.AF_UNIX) as door:
        door.connect(os.path.join(os.environ["TMPDIR"], "orders"))
        door.sendall(json.dumps({"order": name, "node": node, "flags": flags}).encode() + b"\n")
        with door.makefile() as said:
            answer = json.load(said)
    if "refused" in answer:
        fail(answer["refused"])
    print(answer["done"])


def on_node(node: str, command: list[str]) -> None:
    if not command:
        fail(f"specify a command, for example: on-node {node} shoal status", 2)
    os.environ["SHOAL_ADDR"] = f"unix://{os.environ['TMPDIR']}/{node}/s"
    space = f"--net=/run/netns/{os.environ['SHOAL_RUN']}-{node}"
    os.execvp("nsenter", ["nsenter", space, "--", *command])


def load_servers() -> None:
    if not os.environ["PLAY_SERVERS"]:
        fail("the server images are not built, and this shell has no internet access; "
             "exit and run once: ./dev play --servers N")
    sys.exit(subprocess.run(["shoal", "image", "load", os.environ["PLAY_SERVERS"]], check=False).returncode)


def tell() -> None:
    orders = "\n".join(f"  {name + ' n2':<20} {about}" for name, about in ORDERS.items())
    print(HELP.format(orders=orders, servers=SERVERS, nodes=os.environ["PLAY_NODES"], folder=os.environ["TMPDIR"]),
          end="")


def main(name: str, words: list[str]) -> None:
    if name == "help":
        tell()
    elif name == "load-servers":
        load_servers()
    elif name == "on-node":
        on_node(node_of(words), words[1:])
    else:
        order(name, node_of(words), words[1:])


if __name__ == "__main__":
    main(os.path.basename(sys.argv[0]), sys.argv[1:])
