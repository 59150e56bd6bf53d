"""The disks, memory, load and address of a node's host. The agents have mounts or a network of their own."""
import os
import signal
import subprocess
from pathlib import Path

from faces import FacesTest
from harness import NSENTER, UNSHARE, free_port, main, until
from webhook_receiver import Receiver

NETWORK = """ip link set lo up && ip link add lan type veth peer name wan && ip link set lan up &&
    ip link set wan up && for one in $0; do ip address add $one/32 dev lan; done && exec "$@" """
OLD, NEW, FLOATING, PUBLIC = "192.0.2.1", "192.0.2.2", "192.0.2.3", "198.51.100.1"


def on_host(node, namespace, *words):
    subprocess.run([*NSENTER, namespace, f"--target={node.process.pid}", *words], check=True)


def status(node):
    return node.api("GET", "/v1/status")[1]


def warnings(node, kind):
    return [one["text"] for one in status(node)["warning_details"] if one["kind"] == kind]


class Disks(FacesTest):
    def test_a_filling_disk_of_volumes_is_reported_everywhere_and_stops_no_placement(self):
        port = free_port()
        a, b = self.joined(self.node("a"), self.node("b", inside=[*UNSHARE, "--mount"],
                                                     flags=["--face", f"prometheus=127.0.0.1:{port}"]))
        ops, pager, team = (Receiver(self) for _ in range(3))
        for name, receiver, *flags in (("ops", ops), ("team", team, "--project", "shop"),
                                       ("pager", pager, "--format=alertmanager", "--project=x", "--on=disk.filling")):
            ran = a.cli("notify", "add", name, "--url-file", "-", *flags, stdin=receiver.url.encode())
            self.assertEqual(ran.code, 0, ran)
        os.makedirs(f"{b.data}/volumes", exist_ok=True)
        on_host(b, "--mount", "mount", "-t", "tmpfs", "-o", "size=8m,nr_inodes=100", "none", f"{b.data}/volumes")
        disk = Path(f"/proc/{b.process.pid}/root{b.data}/volumes")
        (disk / "large").write_bytes(bytes(8 << 20))
        self.shows(a, ("status",), "node b is running out of disk space for volumes")
        self.assertRegex(a.cli("node", "ls").out, r"\nb .*disk filling")
        self.shows(a, ("node", "inspect", "b"), "host load", "host memory", "data disk", "0 B of 8.0 MiB free")
        metrics = self.ask(port, "GET", "/metrics")[1]
        for sample in ('disk_free_bytes{node="b",use="volumes"} 0', 'disk_inodes{node="b",use="volumes"} 100',
                       'disk_filling{node="b",use="volumes"} 1', 'load5{node="b"}', 'memory_available_bytes{node="b"}'):
            self.assertIn("\nshoal_node_" + sample, metrics)
        self.apply(a, name="web", image="example/web", constraints=["node.name==b"])
        until(lambda: self.healthy_on(a, "web") == ["b"], "b accepts a replica", a, b)

        for number in range(95):
            (disk / str(number)).touch()
        (disk / "large").unlink()
        self.shows(a, ("status",), "node b is running out of inodes for volumes")
        until(lambda: ops.alerts("disk.filling", 200) and pager.requests, "the alert is sent", a, b)
        labels = pager.requests[0]["body"][0]["labels"]
        self.assertEqual((labels["alertname"], labels["node"]), ("ShoalDiskFilling", "b"))
        for number in range(95):
            (disk / str(number)).unlink()
        until(lambda: ops.alerts("disk.ok", 200) and not warnings(a, "disk-filling"), "the problem ends", a, b)
        self.assertEqual(team.requests, [])

    def test_a_restart_between_the_two_thresholds_keeps_the_warning(self):
        a = self.node("a")
        size = Path(a.dir, "filled")
        mount = 'mount -t tmpfs -o size=1000k none "$0" && fallocate -l $(cat "$1") "$0/f" && shift && exec "$@"'
        self.joined(a)
        os.makedirs(f"{a.data}/volumes", exist_ok=True)
        a.inside = [*UNSHARE, "--mount", "sh", "-c", mount, f"{a.data}/volumes", str(size)]
        for filled in ("950k", "888k"):
            a.terminate()
            size.write_text(filled)
            a.start()
            self.shows(a, ("status",), "node a is running out of disk space for volumes")


class AbsentAgents(FacesTest):
    def test_a_stalled_agent_is_asked_last_and_a_prune_names_it(self):
        a, b = self.cluster("a", "b")
        both = {"SHOAL_ADDR": f"unix://{a.socket},unix://{b.socket}"}
        a.signal(signal.SIGSTOP)
        ran = b.cli("node", "ls", env=both)
        self.assertIn("b*", ran.out, ran)
        self.assertIn("trying the other addresses first", ran.err)
        self.assertEqual(b.cli("leave", "-y", "--timeout", "300ms", env=both).code, 5)
        self.assertEqual(status(b)["state"], "member")
        a.kill()
        self.shows(b, ("node", "ls"), "agent-down")
        self.assertIn("so its images are not removed", b.cli("image", "prune", "--all", "-y").err)


class Addresses(FacesTest):
    def host(self, *flags):
        node = self.node("a", inside=[*UNSHARE, "--net", "sh", "-c", NETWORK, OLD])
        usual = node.command
        node.command = lambda: [word for word in usual("--init") if word not in ("--bind", "--advertise", "127.0.0.1")
                                ] + list(flags)
        return node.start()

    def reboot(self, node, *addresses):
        node.terminate()
        node.inside[-1] = " ".join(addresses)
        node.start()

    def change(self, node, verb, address, interface="lan"):
        on_host(node, "--net", "ip", "address", verb, address + "/32", "dev", interface)

    def advertises(self, node, address):
        until(lambda: status(node)["address"] == f"{address}:{node.port}" and not warnings(node, "address"),
              f"it advertises {address}", node)

    def has_lost(self, node, address):
        text = f"no longer has its advertised address {address}"
        until(lambda: text in str(warnings(node, "address")), "the status has a warning", node)
        return text

    def test_a_detected_address_follows_only_a_new_one_on_its_interface(self):
        a = self.host()
        self.reboot(a, OLD, FLOATING)
        self.apply(a, name="web", image="example/web")
        until(lambda: self.healthy_on(a, "web") == ["a"], "the replica runs", a)
        self.change(a, "del", OLD)
        self.change(a, "add", PUBLIC, "wan")
        self.has_lost(a, OLD)
        self.change(a, "add", NEW)
        self.advertises(a, NEW)
        until(lambda: self.healthy_on(a, "web") == ["a"], "the replica still runs", a)

        self.reboot(a)  # The DHCP server answers only after the agent has started.
        self.has_lost(a, NEW)
        self.change(a, "add", OLD)
        self.advertises(a, OLD)

    def test_the_loss_of_a_configured_address_is_reported(self):
        a = self.host("--advertise", OLD)
        self.change(a, "del", OLD)
        self.change(a, "add", NEW)
        text = self.has_lost(a, OLD)
        ran = a.cli("node", "reachability")
        self.assertEqual(ran.code, 1, ran)
        self.assertIn(text, ran.out)
        self.reboot(a, NEW)
        self.has_lost(a, OLD)
        self.change(a, "add", OLD)
        self.advertises(a, OLD)

    def test_an_address_behind_nat_is_not_lost(self):
        a = self.host("--advertise", PUBLIC)
        self.apply(a, name="web", image="example/web")
        until(lambda: self.healthy_on(a, "web") == ["a"], "the replica runs", a)
        self.advertises(a, PUBLIC)


if __name__ == "__main__":
    main()
