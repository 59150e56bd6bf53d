"""Replicas register themselves with Consul as Spring does, and their callers keep lists."""
import contextlib
import json
import os
import signal

import make_image
from fleet import Fleet, get, job
from violations import Violation

# It starts slowly, has the ID of all other replicas, registers once, and deregisters that ID when it stops.
PROVIDER = """
agent=http://$CONSUL_HTTP_ADDR/v1/agent/service
trap 'wget -qO- $agent/deregister/billing-9000; exit' TERM
sleep 8
echo ok > /tmp/index.html
httpd -p 9000 -h /tmp
body='{"ID": "billing-9000", "Name": "billing", "Port": 9000, "Address": "'$(hostname -i)'"}'
until wget -qO- --post-data "$body" $agent/register; do sleep 1; done
sleep 99999 & wait
"""
# It keeps a list for 5 seconds, and for as long as the agent does not answer.
CALLER = """
while :; do
    if text=$(wget -qO- http://$CONSUL_HTTP_ADDR/v1/catalog/service/billing); then
        list=$(echo "$text" | grep -o '"ServiceAddress": *"[0-9.]*' | grep -o '[0-9.]*$')
    fi
    end=$(($(busybox date +%s) + 5))
    while [ $(busybox date +%s) -lt $end ]; do
        for address in ${list:-127.0.0.1}; do
            echo $NODE $address $(timeout 10 wget -qO- $address:9000 || echo lost) >> /records/calls
        done
        sleep 0.3
    done
done
"""
LOSSES = {"power-cut": "power cut", "partition": "partition", "reboot": "reboot"}
ACTIONS = sorted([*LOSSES, "crash", "drain", "kill-agent", "release", "restart-in-release", "rollback", "scale"])


class Callers:
    REPORTED = ("service ls",)

    def __init__(self, options, counts):
        size = options.nodes or 2 + options.seed % 2
        self.fleet, self.counts, self.minimum_actions = Fleet(size, machines=size), counts, 0
        self.script, self.edition, self.replicas = options.play, 0, 1

    def start(self):
        for node in self.fleet.nodes:
            node.agent.flags += ["--face", "consul=0.0.0.0:8500,write"]
        self.fleet.boot()
        self.up(self.fleet.members[0])
        self.fleet.recording_job("shop/caller", CALLER, mode="global", stop_grace_ms=0)

    def up(self, node):
        billing = {"image": make_image.NAME, "restart": "always", "command": ["sh", "-c", PROVIDER.replace("$", "$$")],
                   "environment": {"EDITION": str(self.edition)}, "deploy": {"replicas": self.replicas},
                   "x-shoal": {"linger": "15s"}}
        node.shoal("up", "-y", "-", stdin=json.dumps({"name": "shop", "services": {"billing": billing}}).encode())

    def providers(self, node):
        return [pid for name, pid in node.containers().items() if "billing" in name]

    def check_lists(self, members):
        for member in members:
            billing = job(member, "shop/billing")
            assert billing["release"]["steady"], f"{member.name} sees replicas change"
            running = sorted(slot["address"] for slot in billing["slots"])
            listed = sorted(one["address"] for service in get(member, "/v1/services")["services"]
                            if service["name"] == "billing" for one in service["instances"])
            assert listed == running, f"Registrations: {running} run, and {member.name} lists {listed}"
        assert sum(len(self.providers(member)) for member in members) == self.replicas, "the containers are not those"
        return running

    def check_calls(self, members, since):
        running = self.check_lists(members)
        for member in members:
            calls = [call[1:] for call in self.fleet.recorded("calls")[since:] if call[0] == member.name]
            last = calls[-2 * len(running):]
            assert sorted(last) == sorted([address, "ok"] for address in 2 * running), \
                f"Registrations: {running} run, and the caller on {member.name} gets {last}"

    def finish(self, members=None):
        self.fleet.eventually(self.check_calls, members or self.fleet.members, len(self.fleet.recorded("calls")))

    def choose(self, number, draw):
        name = self.script[number - 1] if self.script else draw.choice(ACTIONS)

        def act():
            self.finish()
            node = draw.choice([member for member in self.fleet.members if self.providers(member)])
            if name in LOSSES:
                self.lose(node, LOSSES[name])
            elif name == "crash":
                self.crash(node)
            else:
                with self.losing_no_call():
                    getattr(self, name.replace("-", "_"))(node)

        return name, act

    @contextlib.contextmanager
    def losing_no_call(self):
        since = len(self.fleet.recorded("calls"))
        yield
        self.finish()
        calls = self.fleet.recorded("calls")[since:]
        self.counts["requests"] += len(calls)
        if lost := [call for call in calls if call[2] != "ok"]:
            raise Violation("Callers", f"{len(lost)} of {len(calls)} calls are lost, first {lost[0]}")

    def lose(self, node, fault):
        with self.fleet.suffering(fault, node):
            self.finish([other for other in self.fleet.members if other is not node])

    def crash(self, node):
        def restarts():
            return sum(slot["restarts"] for slot in job(node, "shop/billing")["slots"])

        def check():
            assert restarts() > before, "the replica has not been started again"

        before = restarts()
        os.kill(self.providers(node)[0], signal.SIGKILL)
        self.fleet.eventually(check)

    def release(self, node):
        self.edition += 1
        self.up(node)

    def rollback(self, node):
        self.release(node)
        node.shoal("rollback", "-y", "shop/billing")

    def scale(self, node):
        self.replicas = 4 - self.replicas
        node.shoal("scale", f"shop/billing={self.replicas}")

    def drain(self, node):
        node.shoal("node", "drain", node.name)
        node.shoal("node", "uncordon", node.name)
        node.shoal("rebalance", "-y")

    def kill_agent(self, node):
        """Its replicas are replaced, and the duplicates stop when it returns."""
        def check():
            assert sum(len(self.providers(member)) for member in self.fleet.members) > self.replicas, "none is replaced"

        with self.fleet.suffering("agent kill", node):
            self.fleet.eventually(check)

    def restart_in_release(self, node):
        self.release(node)
        for member in self.fleet.members:
            with self.fleet.suffering("agent restart", member):
                pass
