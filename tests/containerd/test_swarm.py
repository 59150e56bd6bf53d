"""What stack files of Swarm rely on, in real containers: reservations, templates and `endpoint_mode: dnsrr`."""
import json

from harness import main, until
from two_nodes import SERVER, TwoNodes, service

# The shell holds 100 MB in a variable.
HUNGRY = "held=$$(head -c 100000000 /dev/zero | busybox tr '\\\\0' x); echo $${#held} > /tmp/held; sleep 1000; true"
STACK = f"""
  db:
    image: test/busybox:1
    command: [sh, -c, "{SERVER}"]
    stop_grace_period: 1s
    hostname: "db-{{{{.Task.Slot}}}}"
    environment: {{ID: "{{{{.Task.Slot}}}}", N: "{{{{ .Node.Hostname }}}}", OTHER: "{{{{ .Value }}}}"}}
    volumes: ["d:/d"]
    deploy: {{replicas: 2, endpoint_mode: dnsrr, placement: {{max_replicas_per_node: 1}}}}
volumes: {{d: {{name: "d-{{{{.Task.Slot}}}}"}}}}
"""


class Swarm(TwoNodes):
    def read(self, pid, path):
        return self.inside(pid, "/bin/cat", path).stdout.strip()

    def test_a_program_may_use_more_than_its_reservation(self):
        self.up("big", service("app", "==n1", command=HUNGRY).replace(
            "deploy: {", "deploy: {resources: {reservations: {memory: 64M}}, "))
        pid = self.pid(self.first, "big", "app")
        until(lambda: self.read(pid, "/tmp/held") == "100000000", "it holds 100 MB", self.first.agent)
        # Recent kernels ignore the soft limit of cgroups version 1, so the cgroup itself need not show it.
        (name,) = [name for name in self.first.containers() if "big-app" in name]
        spec = json.loads(self.containerd.ctr("containers", "info", "--spec", name, name_space=self.first.name_space))
        self.assertEqual(spec["linux"]["resources"]["memory"], {"reservation": 64 << 20})

    def test_replicas_get_their_own_values_and_are_found_one_by_one(self):
        self.up("shop", service("web", "==n1", command="sleep 1000"), STACK)
        slots = self.first.agent.api("GET", "/v1/jobs/shop%2Fdb")[1]["slots"]
        web = self.pid(self.first, "shop", "web")
        for member in self.members:
            name = member.agent.name
            (number,) = [slot["index"] + 1 for slot in slots if slot["node"] == name]
            with open(f"/proc/{self.pid(member, 'shop', 'db')}/environ", encoding="utf-8") as file:
                variables = set(file.read().split("\0"))
            self.assertLessEqual({f"ID={number}", f"N={name}", "OTHER={{ .Value }}"}, variables)
            self.answers(web, f"db-{number}:9000", f"db-{number}")

        def addresses():
            answer = self.inside(web, "/bin/busybox", "nslookup", "-type=a", "db").stdout
            return sorted(line.split()[1] for line in answer.partition("Name:")[2].splitlines() if "Address" in line)

        def own_addresses():
            return sorted(one["address"] for one in self.first.agent.api("GET", "/v1/jobs/shop%2Fdb")[1]["slots"])

        until(lambda: addresses() == own_addresses(), "db has the address of each replica", self.first.agent)
        self.assertNotIn("db", self.read(web, "/etc/hosts").split())
        self.first.agent.terminate()  # As during an upgrade.
        self.addCleanup(self.first.agent.start)
        self.assertIn(self.fetch(web, "db:9000"), ("db-1", "db-2"))


if __name__ == "__main__":
    main()
