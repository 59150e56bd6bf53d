"""A name has one virtual address on all nodes, a slot keeps its address, and peers find each other's names.

In a world of its own (scripts/lab). Each test has two new hosts.
"""
import pathlib
import re
import subprocess

import releases
from cluster import Cluster
from harness import SHOAL, main
from wired import EXPOSED, IMAGE, REFUSED, Wired, call, compose, server


def reverse_names(asker, address):
    ran = subprocess.run(["nsenter", "--target", str(asker.pid), "--net", "--mount", "/bin/busybox", "nslookup",
                          "-timeout=1", address], capture_output=True, text=True, check=False)
    return re.findall(r"name = (\S+)", ran.stdout)


def caller_name(replica):
    return f"container-{replica.address.replace('.', '-')}.shoal.internal"


def run_directory_of(member):
    return pathlib.Path(member.agent.socket).parent / "network"


def stopping_first(member):
    service = server(member)
    service["deploy"]["update_config"] = {"order": "stop-first"}
    return service


class StableAddresses(Wired):
    HOSTS = 4

    def setUp(self):
        self.members = self.first, self.second = StableAddresses.members.pop(), StableAddresses.members.pop()
        for member in self.members:
            self.addCleanup(member.kill_tree)

    def begin(self, program=SHOAL):
        """Only the first node has the project blog, so addresses in order differ between the nodes."""
        def run(*words, given=b""):
            subprocess.run([program, *words], input=given, env={"SHOAL_ADDR": "unix://" + self.first.agent.socket},
                           stdout=subprocess.DEVNULL, check=True)

        for member in self.members:
            member.agent.program = program
        Cluster(self.members).boot()
        run("image", "load", IMAGE)
        run("up", "-y", "-d", "-", given=compose("blog", web=server(self.first)))
        blog = self.replica("blog/web")
        run("up", "-y", "-d", "-", given=compose("shop", a=server(self.first), b=stopping_first(self.second),
                                                 c=stopping_first(self.second),
                                                 once=server(self.first, command=["true"], restart="no")))
        return blog, *[self.replica("shop/" + name) for name in "abc"]

    def successor(self, job, old):
        self.until(lambda: old.pid not in old.member.containers().values(), f"{job} has stopped")
        return self.replica(job)

    def disagreements(self):
        details = self.first.agent.api("GET", "/v1/status")[1]["warning_details"]
        return [one["job"] for one in details if one["kind"] == "virtual-address"]

    def test_addresses_agree_and_outlast_restarts(self):
        blog, a, b, c = self.begin()
        virtual = a.finds("c")
        self.assertEqual(b.finds("c"), virtual)
        self.reaches(a, c, "c")
        self.assertEqual(call(blog.place, virtual, EXPOSED), REFUSED)

        for asker in (a, b):
            self.until(lambda: reverse_names(asker, c.address) == [caller_name(c), "c", "shop_c"], "c has its names")
            self.assertIsNone(asker.knows(caller_name(c)), "a resolver that finds it in /etc/hosts asks no server")
        self.assertEqual(reverse_names(blog, a.address), [])
        self.second.agent.terminate()
        self.assertEqual(b.knows(caller_name(c)), c.address)

        self.second.agent.start()
        self.second.shoal("restart", "-d", "shop/c")
        restarted = self.successor("shop/c", c)
        self.assertEqual(restarted.address, c.address)
        self.reaches(a, restarted, "c")

        # The replica with the higher address starts alone after a reboot.
        low, high = sorted([(b, "shop/b"), (restarted, "shop/c")], key=lambda one: one[0].address)
        self.second.shoal("stop", low[1])
        self.second.kill_tree()
        run_directory = run_directory_of(self.second)
        for path in (run_directory / "services.json", *(run_directory / "containers").iterdir()):
            path.unlink()
        self.second.agent.start()
        rebooted = self.successor(high[1], high[0])
        self.assertEqual(rebooted.address, high[0].address)
        self.assertEqual(rebooted.finds(low[1][-1]), a.finds(low[1][-1]))
        self.assertEqual(self.disagreements(), [])

    def test_an_upgrade_keeps_addresses_and_reports_those_that_differ(self):
        _, a, b, c = self.begin(releases.unpack("0.3.0", self.first.agent.dir))
        before = a.finds("c"), b.finds("c")
        self.assertNotEqual(*before)
        for member in self.members:
            member.agent.terminate()
        for member in self.members:
            member.agent.program = SHOAL
            member.agent.start()
        self.reaches(a, c, "c")
        self.until(lambda: self.disagreements() == ["shop/a"], "the status reports the project")
        self.assertEqual((a.finds("c"), b.finds("c")), before)
        for project in ("shop", "blog"):
            token = self.first.shoal("access", "add", project, "--role", "deploy", "--project", project).out.strip()
            status = self.first.agent.api("GET", "/v1/status", headers={"Authorization": "Bearer " + token})[1]
            self.assertEqual("virtual addresses" in str(status["warnings"]), project == "shop")

        self.first.shoal("stop", "shop")
        self.until(lambda: not any("shop" in (run_directory_of(one) / "services.json").read_text()
                                   for one in self.members) and not self.disagreements(), "the addresses are free")
        self.first.shoal("start", "-d", "shop")
        new = [self.replica("shop/" + name) for name in "abc"]
        self.assertEqual([one.address for one in new], [a.address, b.address, c.address])
        self.assertEqual(new[0].finds("c"), new[1].finds("c"))
        self.assertEqual(self.disagreements(), [])


if __name__ == "__main__":
    main()
