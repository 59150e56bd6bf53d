"""install.sh, `shoal node add` and `shoal cluster upgrade`, with real SSH, sudo, apt and containers."""
import functools
import re
import sys
import unittest
from concurrent.futures import ThreadPoolExecutor
from datetime import UTC, datetime

from harness import main, until
from hosts import SOURCE, start_machines, stop_machines
from releases import old_release, other_build, release
from trial import put_busybox
from watchers import process_with_token, repeating, request, served

PROJECT = """
name: shop
services:
  web:
    image: busybox:1
    command: sh -c 'echo hello >/tmp/index.html; exec httpd -f -p 8000 -h /tmp'
    init: true
    restart: always
    ports: ["8080:8000"]
    deploy: {replicas: 3}
    x-shoal: {routes: [{host: web.test, tls: "off"}]}
"""
DATABASE = """
  db:
    image: busybox:1
    command: sh -c 'while sleep 0.2; do echo row >>/data/rows; done'
    init: true
    restart: always
    volumes: ["data:/data"]
    x-shoal: {on_volume_node_loss: standby, standby: {every: 5s, after: 3s}}
volumes:
  data:
"""
# Two tasks fit on a node. The first three outlast the test, and the others queue for the remaining room.
BACKLOG = ("sudo shoal run -d --name load/backlog --completions 2000 --parallelism 12 --init --reserve-cpu {} "
           "busybox:1 sh -c 'exec sleep $((SHOAL_INDEX < 3 ? 3600 : 3))'")
NODE_EVENTS = {"node-stopped", "node-returned"}
ADD = "sudo shoal node add"
UPGRADE = "sudo shoal cluster upgrade"


def program_of(machine):
    return machine.ok("sudo sha256sum /proc/$(cat /run/shoal.pid)/exe").out.split()[0]


def installations(machine):
    return (machine.root / "var/log/dpkg.log").read_text().count(" configure shoal:")


def containers(machine):
    lines = machine.ok(f"sudo ctr -n {machine.host.namespace} tasks list").out.splitlines()[1:]
    return sorted(tuple(line.split()[:2]) for line in lines)


def block(machine, rule):
    machine.ok(f"sudo nft 'table ip test {{ chain in {{ type filter hook input priority -9; {rule} drop; }}; }}'")


class Machines(unittest.TestCase):
    def setUp(self):
        self.n1, self.n2, self.n3 = self.machines = start_machines()
        self.addCleanup(stop_machines, self.machines)

    def fails(self, code, text, line, machine=None):
        ran = (machine or self.n1).run(line)
        self.assertEqual(ran.code, code, ran)
        self.assertRegex(ran.err, text)
        return ran

    def each(self, function):
        return [function(machine) for machine in self.machines]

    def follow_tutorial(self):
        self.n1.put(release(), "release")
        page = (SOURCE / "docs/start/tutorial.md").read_text().partition("## List the nodes")[0]
        for line in re.findall(r"^n1\$ (.*)", page.replace("10.0.0.", "10.99.0."), re.M):
            self.n1.ok(line)
        self.assertEqual(self.n3.ask("status")["nodes"]["alive"], 3)


class Install(Machines):
    def test_the_script_installs_no_kernel(self):
        self.n1.put(release("sed -i 's/^Depends: /&wireguard-tools, /' DEBIAN/control"), "release")
        self.n1.ok("sudo dpkg --purge --force-depends wireguard-tools && sudo sh release/install.sh")
        self.fails(1, "not installed", "dpkg --status test-kernel")
        self.assertIn("wireguard-tools", self.n1.ok("apt-mark showauto").out.split())


class Add(Machines):
    def test_hosts_are_checked_installed_and_joined(self):
        n1, n2, n3 = self.machines
        with served(release(), n1) as url:
            self.assertIn("shoal init", n1.ok(f"curl -fsS {url}/install.sh | sudo sh -s {url}").out)
            self.fails(1, "in no cluster", f"{ADD} {n2.address}")
            n1.ok("sudo shoal init --secure")
            self.fails(1, "404", f"{ADD} --from {url}/none {n2.address}")
            self.assertIn("unchanged", n1.ok(f"{UPGRADE} --dry-run --from {url}").out)
        self.refusals_install_nothing()

        tokens = n1.ask("token ls")
        self.fails(2, "not valid", f"{ADD} {n2.address} --name 'a b'")
        self.fails(6, "another node is named n1", f"{ADD} {n2.address} --name n1")
        line = f"{ADD} ann@{n2.address}:22 --name second --advertise {n2.address} --label \"note=it's \\$HOME: #1\""
        with repeating(process_with_token) as seen:
            self.assertEqual(n1.ok(line + " -o name").out, "second\n")
        self.assertEqual(list(seen), [None])
        self.fails(1, "^$", "sudo grep -rE 'shoal[12]-' /var/log /var/cache/shoal/install.log", n2)
        self.assertEqual(n1.ask("node inspect second")["labels"]["note"], "it's $HOME: #1")
        n1.ok(line)
        self.fails(6, "other settings", f"{ADD} {n2.address} --name third")
        self.assertEqual(installations(n2), 1)

        n3.put(release(), "release")
        self.fails(1, "needs root", "sh release/install.sh", n3)
        self.fails(2, "https://", f"sudo sh release/install.sh http://{n1.address}", n3)
        n3.ok("sudo sh release/install.sh && sudo shoal init")
        self.fails(6, "another cluster", f"{ADD} {n3.address}")
        n3.ok("sudo systemctl stop shoal")
        self.fails(6, "no agent answers", f"{ADD} {n3.address}")
        n3.ok("sudo systemctl start shoal && sudo shoal reset -y")
        block(n3, f"ip saddr {n2.address}")
        self.fails(7, "(?s)not all links work.*7373/tcp", f"{ADD} {n3.address} --timeout 15s")
        n3.ok("sudo nft delete table ip test")
        n1.ok(f"{ADD} {n3.address}")
        self.assertEqual(n1.ask("token ls"), tokens)

    def refusals_install_nothing(self):
        n1, n2, _ = self.machines
        self.fails(7, "Permission denied", f"{ADD} nobody@{n2.address}")
        n1.ok("mv .ssh/known_hosts .")
        self.fails(7, "Host key verification failed", f"{ADD} {n2.address}")
        n1.ok("mv known_hosts .ssh")
        for code, text, damage, repair in (
                (7, "password is required", "mv /etc/sudoers.d/ann /", "mv /ann /etc/sudoers.d"),
                (1, "does not run systemd", "rmdir /run/systemd/system", "mkdir /run/systemd/system"),
                (1, "clock differs", "echo echo 1000 | install /dev/stdin /usr/sbin/date", "rm /usr/sbin/date")):
            n1.ok(f"ssh root@{n2.address} '{damage}'")
            self.fails(code, text, f"{ADD} {n2.address}")
            n1.ok(f"ssh root@{n2.address} '{repair}'")
        n1.put(old_release(), "old")
        self.fails(6, "has version 0.5.0", f"{ADD} --from old {n2.address}")
        n1.put(release("echo 'Conflicts: haproxy' >>DEBIAN/control"), "conflict")
        self.fails(4, "remove is disabled", f"{ADD} --from conflict {n2.address}")
        self.assertEqual(installations(n2), 0)

    def test_a_tarball_joins_and_is_upgraded_through_ssh(self):
        n1, n2, _ = self.machines
        n2.ok("sudo rm /usr/bin/apt-get")
        n1.put(release(tarball=True), "release")
        n1.ok(f"sudo sh release/install.sh && sudo shoal init && {ADD} {n2.address}")
        before = program_of(n1)
        self.assertEqual(program_of(n2), before)
        n1.put(other_build(tarball=True), "other")
        n2.ok("sudo rm /etc/sudoers.d/ann")
        self.fails(7, "--ssh-user", f"{UPGRADE} --from other --dry-run")
        for option in ("--ssh-user root", f"--ssh root@{n2.address}"):
            n1.ok(f"{UPGRADE} --from other --dry-run {option} n2")
        n1.ok(f"SHOAL_ADDR=ssh://root@{n2.address} shoal cluster upgrade --from other n2")
        self.assertTrue((n2.root / "usr/bin/shoal").read_bytes().endswith(b"other\n"))
        self.assertEqual(program_of(n1), before)


class Upgrade(Machines):
    def deploy_on_old_release(self, version, project):
        """Returns a client for the gateway and for the published port of each node."""
        n1, n2, n3 = self.machines
        n1.put(old_release(version), "old")
        n1.put(release(), "release")
        n1.ok("sudo sh old/install.sh && sudo shoal init --secure && dpkg -x release/*_amd64.deb new")
        n1.ok(f"sudo new/usr/bin/shoal node add {n2.address} {n3.address} --label kept=yes")
        put_busybox(n1)
        (n1.root / "home/ann/compose.yaml").write_text(project)
        n1.ok("sudo shoal image load busybox.tar && sudo shoal up -y")
        clients = [functools.partial(request, one.address, port) for one in self.machines for port in (80, 8080)]
        until(lambda: all(client() == b"hello\n" for client in clients * 6), "all nodes serve")
        return clients

    def test_from_0_4_0_the_package_refuses_until_all_agents_have_stopped(self):
        self.deploy_on_old_release("0.4.0", PROJECT + DATABASE.lstrip("\n"))
        self.each(lambda machine: machine.ok("sudo mkdir /run/dbus"))  # The installed program needs D-Bus.
        before = self.each(containers), self.each(program_of)
        self.fails(4, "shares a cluster only with shoal 0.5.0", f"{UPGRADE} --from release")
        self.assertEqual((self.each(containers), self.each(program_of)), before)
        self.each(lambda machine: machine.ok("sudo systemctl stop shoal"))
        self.each(lambda machine: machine.put(release(), "next"))
        self.each(lambda machine: machine.ok("sudo sh next/install.sh"))
        until(lambda: {one["level"] for one in self.n1.ask("node ls")} == {7}, "all nodes are upgraded")
        for old, new in zip(before[0], self.each(containers)):
            self.assertLessEqual(set(old), set(new))

    def test_from_0_5_0_on_full_nodes_nothing_is_lost_restarted_or_moved(self):
        self.upgrade_full_nodes(self.deploy_on_old_release("0.5.0", PROJECT + DATABASE.lstrip("\n")))

    def upgrade_full_nodes(self, clients):
        n1 = self.n1
        of_project = self.each(containers)
        n1.ok("sudo shoal volume sync shop_data")
        n1.ok(BACKLOG.format(round(0.35 * n1.ask("node inspect n1")["capacity"]["cpus"], 2)))

        def tasks(state):
            return {one["index"] for one in n1.ask("ps load/backlog") if one["state"] == state}

        def lasting_replicas():
            return [(one["job"], one["index"], one["node"], one["epoch"], one["restarts"], one["state"])
                    for one in n1.ask("ps") if one["job"] != "load/backlog" or one["index"] < 3]

        def copies():
            return [(one["node"], [(copy["node"], copy["id"], copy["usable"]) for copy in one["standbys"]])
                    for one in n1.ask("volume ls")]

        until(lambda: {0, 1, 2} <= tasks("healthy") and tasks("complete"), "the backlog runs")
        replicas, volumes, began = lasting_replicas(), copies(), datetime.now(UTC)
        with repeating(*clients) as answers:
            ran = n1.ok(f"{UPGRADE} --from release")
            completed = len(tasks("complete"))
            n1.ok("sudo shoal volume sync shop_data")
            until(lambda: len(tasks("complete")) > completed + 12, "the backlog continues", deadline=120)
        print(f"\n{ran.err}{ran.out}{answers}", file=sys.stderr)
        self.assertEqual(list(answers), [b"hello\n"])
        self.assertEqual((lasting_replicas(), copies()), (replicas, volumes))
        for before, after in zip(of_project, self.each(containers)):
            self.assertLessEqual(set(before), set(after))
        starts = {(one["epoch"], one["restarts"]) for one in n1.ask("ps load/backlog") if one["node"]}
        self.assertEqual(starts, {(1, 0)})
        # 0.5.0 has already recorded the first release of the project.
        events = [one for one in n1.ask("events --cluster")["events"] if datetime.fromisoformat(one["time"]) >= began]
        self.assertEqual({one["code"] for one in events} - NODE_EVENTS, set())
        self.assertEqual(set(self.each(program_of)), {n1.ok("sha256sum new/usr/bin/shoal").out.split()[0]})

    def test_by_the_new_program_no_request_is_lost_and_no_container_restarts(self):
        n1, _, n3 = self.machines
        clients = self.deploy_on_old_release("0.5.0", PROJECT)
        before = self.each(containers)
        self.assertEqual([len(one) for one in before], [1, 1, 1])
        with repeating(*clients) as answers:
            ran = n1.ok("sudo new/usr/bin/shoal cluster upgrade --from release")
        print(f"\n{ran.err}{ran.out}{answers}", file=sys.stderr)
        self.assertEqual(list(answers), [b"hello\n"])
        self.assertEqual(self.each(containers), before)
        self.assertEqual(set(self.each(program_of)), {n1.ok("sha256sum new/usr/bin/shoal").out.split()[0]})
        self.assertEqual(n1.ask("node inspect n2")["labels"]["kept"], "yes")
        self.fails(6, "is older than", f"{UPGRADE} --from old")
        self.fails(6, "is older than", "sudo sh old/install.sh")

        n3.ok(f"sudo SHOAL_CONTAINERD_NAMESPACE={n3.host.namespace} apt-get purge -y shoal")
        self.assertEqual(containers(n3), [])
        self.assertNotRegex(n3.ok("ip -brief link; sudo nft list tables").out, "shoal[-_]|-wg")

    def test_a_new_default_that_would_cut_something_off_stops_the_upgrade(self):
        n1, n2, _ = self.machines
        clients = self.deploy_on_old_release("0.5.0", PROJECT)
        self.each(lambda machine: machine.ok("sudo mkdir /run/dbus"))  # The installed program needs D-Bus.
        n2.ok("sudo nft 'add table ip test; add chain ip test in { type filter hook input priority 0; }; "
              "add rule ip test in udp dport 7374 drop'")
        until(lambda: all("does not reach" in one.ok("sudo shoal status").out for one in self.machines),
              "it falls back")
        before = self.each(containers), self.each(program_of)
        self.fails(4, r"tunnel-only:\s+false", f"{UPGRADE} --from release")
        self.fails(100, r"tunnel-only:\s+false", "sudo apt-get install -y ./release/*_amd64.deb >&2")
        self.assertEqual((self.each(containers), self.each(program_of)), before)
        self.each(lambda machine: machine.ok("echo 'tunnel-only: false' | sudo tee -a /etc/shoal/agent.yaml"))
        with repeating(*clients) as answers:
            n1.ok(f"{UPGRADE} --from release")
        self.assertEqual(list(answers), [b"hello\n"])
        self.assertEqual(self.each(containers), before[0])
        self.assertIn("by host ports", n1.ok("sudo shoal node reachability").out)
        self.assertIn("metadata", n1.ok("sudo shoal up").err)
        self.assertEqual(self.each(containers), before[0])

    def test_a_broken_package_reaches_at_most_one_node(self):
        n1, n2, n3 = self.machines
        self.follow_tutorial()
        good = program_of(n1)
        for text, source, damage in (
                ("checksum is wrong", release(), "truncate -s 1M *.deb"),
                ("cannot be unpacked", release(), "truncate -s 1M *.deb; sha256sum *.deb >SHA256SUMS"),
                ("no package for amd64", release(), "sed -i s/amd64/arm64/ SHA256SUMS"),
                ("not a package for amd64", release("sed -i s/amd64/arm64/ DEBIAN/control"), ":"),
                ("does not run on this machine", release("cp /bin/false usr/bin/shoal"), ":")):
            n1.put(source, "bad")
            n1.ok(f"sudo sh -c 'cd bad; {damage}'")
            self.fails(1, text, f"{UPGRADE} --from bad")
        n1.put(other_build("echo RuntimeMaxSec=5 >>usr/lib/systemd/system/shoal.service"), "bad")
        n1.ok(f"printf 'Host {n3.address}\\nHostName {n2.address}\\n' | install -m 600 /dev/stdin .ssh/config")
        self.fails(6, "does not have the ID", f"{UPGRADE} --from bad")
        n1.ok("rm .ssh/config")
        self.assertEqual({one["result"] for one in n1.ask("cluster upgrade --from bad --dry-run")}, {"would-upgrade"})
        self.assertEqual(self.each(installations), [1, 1, 1])

        line = f"{UPGRADE} --from bad --timeout 25s"
        ran = self.fails(4, "(?s)cannot upgrade n2.*Not changed: n3, n1.*log of its agent", line)
        print(f"\n{ran.err}", file=sys.stderr)
        self.fails(6, "has failed there before|no agent answers|n2 is ", line)
        self.assertEqual((installations(n1), installations(n3)), (1, 1))
        n2.ok(ran.err.splitlines()[-1])
        self.assertEqual(self.each(program_of), [good] * 3)
        self.fails(6, "has failed there before", f"{line} n2 n3")

    def test_an_installation_survives_its_connection_and_the_command_continues(self):
        n1, n2, n3 = self.machines
        self.follow_tutorial()
        before = program_of(n1)
        n1.put(other_build("sed -i '2i touch /reached; while [ -e /hold ]; do sleep 0.1; done' DEBIAN/postinst"), "new")
        # The connection ends in the middle of the upload.
        n1.ok("printf '#!/bin/sh\\nstdbuf -o0 head -c1M | /usr/bin/ssh \"$@\"' | sudo install /dev/stdin /usr/sbin/ssh")
        self.fails(1, "checksum is wrong", f"{UPGRADE} --from new")
        n1.ok("sudo rm /usr/sbin/ssh")

        n2.ok("sudo touch /hold")
        with ThreadPoolExecutor() as pool:
            command = pool.submit(self.fails, 7, "repeat this command", f"{UPGRADE} --from new")
            until(lambda: (n2.root / "reached").exists() or command.done(), "dpkg runs on n2", deadline=300)
            # As systemd does at a logout, this ends all processes of the login that runs the steps.
            n2.ok("sudo kill -KILL $(pgrep --session $(ps -o sid= $(pgrep -of '^sudo -n sh')))")
            command.result()
        n2.ok("sudo rm /hold && sudo flock /var/cache/shoal true")
        until(lambda: n1.ask("status")["nodes"]["alive"] == 3, "n2 is back")
        results = {one["name"]: one["result"] for one in n1.ask("cluster upgrade --from new")}
        self.assertEqual(results, {"n1": "upgraded", "n2": "unchanged", "n3": "upgraded"})
        self.assertEqual(self.each(installations), [2, 2, 2])
        self.assertNotIn(before, self.each(program_of))

        n3.ok("sudo systemctl stop shoal")
        until(lambda: n1.ask("node inspect n3")["standing"] not in ("alive", "suspect"), "n3 is absent")
        self.fails(6, "n3 is ", f"{UPGRADE} --dry-run")
        n1.ok(f"{UPGRADE} --dry-run n1 n2")


if __name__ == "__main__":
    main()
