"""A replicated service is called at a floating address, while its holder fails or hands it over."""
import contextlib
import json
import os
import signal
import socket
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor

import make_image
from fleet import Fleet, get, job
from lab import FLOATING
from operations import request
from violations import Violation

PORTS = (80, 8080)
WEB = {"image": make_image.NAME, "restart": "always", "ports": ["8080:9000"], "deploy": {"replicas": 2},
       "command": ["sh", "-c", "trap exit TERM; echo web > /tmp/index.html; httpd -f -p 9000 -h /tmp & wait"],
       "healthcheck": {"test": "wget -qO- 127.0.0.1:9000", "interval": "10s", "start_period": "60s",
                       "start_interval": "250ms"},
       "x-shoal": {"routes": [{"host": "*", "port": 9000, "tls": "off"}]}}
FIREWALL = "".join(f"table inet agents {{ chain {hook} {{ type filter hook {hook} priority 0; "
                   "th dport 7373 drop; th sport 7373 drop; }; }\n" for hook in ("input", "output"))
LOSSES = {"power-cut": "power cut", "cut": "cut", "partition": "partition", "kill-agent": "agent kill",
          "freeze": "freeze"}
ACTIONS = sorted([*LOSSES, "drain", "firewall", "hang", "move", "reboot", "restart-agent"])


class Floating:
    REPORTED = ("node ls", "address ls")

    def __init__(self, options, counts):
        size = options.nodes or 2 + options.seed % 2
        self.fleet, self.counts, self.minimum_actions = Fleet(size, machines=size), counts, 0
        self.script = options.play

    def start(self):
        self.fleet.boot()
        project = {"name": "shop", "services": {"web": WEB}}
        self.fleet.members[0].shoal("up", "-y", "-", stdin=json.dumps(project).encode())
        self.fleet.members[0].shoal("address", "add", "-y", FLOATING)

    def answers_from(self, nodes):
        holders = [node for node in nodes if node.host.has(FLOATING)]
        assert len(holders) == 1, f"Address: it is on {[node.name for node in holders]}"
        for port in PORTS:
            page = request(FLOATING, port)
            assert page == "web", f"Address: port {port} answers with {page!r}"
        return holders[0]

    def check_settled(self):
        holder = self.answers_from(self.fleet.members)
        for member in self.fleet.members:
            address, = get(member, "/v1/addresses")
            seen = address["state"], address["node"], {node["state"] for node in address["nodes"]}
            assert seen == ("up", holder.name, {"fit"}), f"Address: {holder.name} has it; {member.name} sees {address}"
            assert job(member, "shop/web")["release"]["steady"], f"{member.name} sees replicas change"
            assert {link["way"] for link in member.ways()} == {"tunnel"}, f"{member.name} lacks a tunnel"
        assert sum(len(member.containers()) for member in self.fleet.members) == 2, "there are not two containers"
        return holder

    def finish(self):
        return self.fleet.eventually(self.check_settled)

    def others(self, node):
        return [other for other in self.fleet.members if other is not node]

    def choose(self, number, draw):
        name = self.script[number - 1] if self.script else draw.choice(ACTIONS)
        if name in LOSSES:
            return name, lambda: self.lose(self.finish(), LOSSES[name])
        return name, lambda: getattr(self, name.replace("-", "_"))(self.finish())

    @contextlib.contextmanager
    def accepting(self):
        """A move may break open connections, so these clients only connect."""
        done = threading.Event()

        def connect(port):
            while not done.wait(0.05):
                with contextlib.suppress(ConnectionResetError):
                    socket.create_connection((FLOATING, port), timeout=20).close()
                self.counts["connections"] += 1

        with ThreadPoolExecutor(len(PORTS)) as pool:
            clients = {port: pool.submit(connect, port) for port in PORTS}
            try:
                yield
            finally:
                done.set()
        for port, client in clients.items():
            if client.exception():
                raise Violation("Handover", f"a connection to port {port} has failed: {client.exception()!r}")

    def lose(self, holder, fault):
        with self.fleet.suffering(fault, holder):
            self.fleet.eventually(self.answers_from, self.others(holder))

    def firewall(self, holder):
        """Only a majority takes the address from a node that still answers."""
        witness = self.others(holder)[0]

        def check():
            assert witness.agent.standings()[holder.name] in ("dead", "unreachable"), f"{holder.name} is present"
            has_moved = self.answers_from(self.fleet.members) is not holder
            assert has_moved == (len(self.fleet.members) > 2), f"Address: has it left {holder.name}? {has_moved}"

        subprocess.run([*holder.host.inside, "nft", "-f", "-"], input=FIREWALL.encode(), check=True)
        self.fleet.eventually(check)
        subprocess.run([*holder.host.inside, "nft", "delete table inet agents"], check=True)

    def hang(self, holder):
        """The address may stay if HAProxy is replaced first."""
        hung = holder.gateway_workers()
        for pid in hung:
            os.kill(pid, signal.SIGSTOP)

        def check():
            assert not set(hung) & set(holder.gateway_workers()), f"Address: the HAProxy of {holder.name} still hangs"
            self.answers_from(self.fleet.members)

        self.fleet.eventually(check)

    def move(self, holder):
        with self.accepting():
            holder.shoal("address", "mv", FLOATING, self.others(holder)[0].name)
            assert self.finish() is self.others(holder)[0], "Handover: the address is on another node"

    def drain(self, holder):
        with self.accepting():
            holder.shoal("node", "drain", holder.name)
            holder.shoal("node", "uncordon", holder.name)
            assert self.finish() is not holder, "Handover: the address has stayed"

    def reboot(self, holder):
        with self.accepting():
            holder.shut_down()
            assert any(node.host.has(FLOATING) for node in self.others(holder)), "Handover: the address has stayed"
            self.lose(holder, "power cut")
            self.finish()

    def restart_agent(self, holder):
        with self.accepting():
            with self.fleet.suffering("agent restart", holder):
                self.answers_from([holder])
            self.finish()
