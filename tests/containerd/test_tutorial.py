"""Runs the commands of docs/start/tutorial.md on three of the demo's hosts, and checks what the page claims.

The commands, the Compose file and the expected output are read from the page. These are substituted:

| on the page            | in this test                                                              |
| sudo sh ...install.sh  | the agent is started, as the package's systemd unit does                  |
| sudo apt purge shoal   | the agent is stopped; the deep part `package` tests the package itself    |
| sudo poweroff ...      | the host's link is cut, and all its processes are killed                  |
| "switch n1 on"         | the link is restored, and the agent is started                            |
| sudo                   | nothing: the test runs as root                                            |
| 10.0.0.N               | 10.99.0.N, the addresses of the hosts                                     |
| busybox:1 (Docker Hub) | an image of this machine's busybox, loaded under that name                |
| shoal node add ...     | the agents are started and joined; the deep part `install` uses real SSH  |
"""
import os
import re
import subprocess
import tempfile
import unittest

import lab
import make_image
from cluster import Cluster, Member
from containerd_process import Containerd
from harness import SHOAL, Ran, main
from page_commands import commands

PAGE = os.path.join(os.environ["SHOAL_SOURCE_DIR"], "docs/start/tutorial.md")
# Columns of `shoal ps` that differ from run to run.
VARYING = ("NODE", "AGE")


def comparable(output):
    """The words of each line, without the columns of a table that vary."""
    rows = [line.split() for line in output.splitlines()]
    varying = [column for column, word in enumerate(rows[0] if rows else []) if word in VARYING]
    return rows[:1] + [[word for column, word in enumerate(row) if column not in varying] for row in rows[1:]]


def power_off(member):
    member.host.cut()
    member.kill_tree()


SUBSTITUTES = {"sudo sh release/install.sh": lambda member: member.agent.start(),
               "sudo apt purge shoal": lambda member: member.agent.terminate(),
               "sudo poweroff --force --force": power_off}


class Tutorial(unittest.TestCase):
    def setUp(self):
        with open(PAGE, encoding="utf-8") as file:
            sections = file.read().replace("10.0.0.", "10.99.0.").split("\n## ")
        self.unread = [section for section in sections if "```" in section]
        containerd = Containerd()
        self.addCleanup(containerd.remove)
        containerd.start()
        self.folder, run_id = tempfile.mkdtemp(prefix="t-"), os.environ["SHOAL_RUN"]
        self.members = [Member(host, containerd, self.folder, run_id) for host in lab.make(run_id, ("n1", "n2", "n3"))]
        for member in self.members:
            self.addCleanup(member.agent.kill)
        self.cluster = Cluster(self.members)
        os.symlink(SHOAL, os.path.join(self.folder, "shoal"))

    def follow(self, heading):
        """Does what the next section of the page says."""
        section = self.unread.pop(0)
        self.assertEqual(section.partition("\n")[0], heading)
        for machine, name, text in re.findall(r"On `(\w+)`, save this file as `(.*?)`.*?```yaml\n(.*?)```", section,
                                              re.S):
            with open(os.path.join(self.folder, machine, name), "w", encoding="utf-8") as file:
                file.write(text)
        for machine, command, shown in commands(section):
            members = [member for member in self.members if machine in (member.name, "each")]
            self.assertTrue(members, f"there is no machine '{machine}'")
            for member in members:
                if command in SUBSTITUTES:
                    SUBSTITUTES[command](member)
                elif command.startswith("sudo shoal node add "):
                    self.add_nodes(member, re.findall(r"@(\S+)", command))
                else:
                    self.run_command(member, command, shown)

    def run_command(self, member, command, shown):
        environment = {"PATH": f"{self.folder}:{os.environ['PATH']}", "HOME": member.agent.dir,
                       "SHOAL_ADDR": "unix://" + member.agent.socket}
        ran = Ran(subprocess.run([*member.host.inside, "sh", "-c", command.removeprefix("sudo ")], env=environment,
                                 cwd=member.agent.dir, input=b"", capture_output=True, timeout=180,
                                 check=False))
        self.assertEqual(ran.code, 0, f"{member.name}$ {command}\n{ran}")
        if shown:
            self.assertEqual(comparable(ran.out), comparable(shown), f"{member.name}$ {command}\n{ran}")

    def add_nodes(self, seed, addresses):
        token = seed.shoal("token", "-q").out.encode()
        for member in self.members:
            if member.host.address in addresses:
                member.agent.start()
                member.shoal("join", seed.host.address, "--token-file", "-", stdin=token)

    def load_busybox(self, member):
        archive = os.path.join(self.folder, "busybox.tar")
        layers = [make_image.layer(make_image.programs), make_image.layer(make_image.files)]
        make_image.oci(archive, [("busybox:1", make_image.config(layers, ""))], layers)
        member.load(archive)

    def healthy(self, through, without=None):
        return self.cluster.healthy(through, without, job="hello")

    def test_a_project_survives_the_loss_of_the_first_node(self):
        n1, n2, n3 = self.members
        self.follow("Install shoal")
        self.follow("Create the cluster")
        self.cluster.wait("all see all alive", self.cluster.all_alive)
        self.cluster.all_go_by("tunnel")
        self.cluster.wait("all take work", lambda: all(member.ask("status")["settled"] for member in self.members))
        self.follow("List the nodes")

        self.load_busybox(n1)
        self.follow("Deploy a Compose project")
        self.assertEqual(sorted(one["node"] for one in n1.ask("ps", "hello/web")), ["n1", "n2", "n3"])
        self.follow("Call the service")

        before = {**n2.containers(), **n3.containers()}
        self.follow("Switch a machine off")
        self.cluster.wait("n1 is dead, and its replicas run elsewhere", lambda: all(
            member.agent.standings()["n1"] == "dead" and len(self.healthy(member, without=n1)) == 4
            for member in (n2, n3)))
        self.cluster.wait("all replicas listen", lambda: all(
            n2.agent.cli("exec", f"hello/web.{index}", "wget", "-q", "-O", "-", "http://127.0.0.1:8000").code == 0
            for index in range(3)))
        self.follow("Check the failover")
        self.assertLessEqual(before.items(), {**n2.containers(), **n3.containers()}.items())

        n1.host.heal()
        n1.agent.start()
        self.cluster.wait("n1 has rejoined", self.cluster.all_alive)
        self.follow("Start the machine again")
        self.cluster.all_go_by("tunnel")
        self.follow("Serve it over HTTPS")

        self.follow("Remove the project")
        self.cluster.wait("no container is left", lambda: not any(member.containers() for member in self.members))
        self.follow("Uninstall shoal")
        self.assertEqual(self.unread, [])


if __name__ == "__main__":
    main()
