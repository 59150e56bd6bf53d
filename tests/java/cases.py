"""The cases of run_cases.py. Each class needs a world of its own (scripts/lab)."""
import os
import signal
import subprocess
import time
from pathlib import Path

import shop
from harness import main
from shop import Nodes, Shop, report, starting_many


class Calls(Shop):
    def setUp(self):
        self.settle()

    def test_calls(self):
        with self.load("steady operation"):
            pass


class Operations(Calls):
    """`orders` has one replica and `billing` three, and each operation replaces replicas of both.

    The tests run in the order of their names. Those that leave callers with outdated lists come last.
    """
    replicas = 3
    calls_need_the_agent = False

    def test_change_of_version(self):
        with self.subTest("release"), self.load("the release"):
            type(self).edition = 2
            began = time.monotonic()
            self.up("--timeout", "10m")
            report(f"up returned after {time.monotonic() - began:.0f} s")
            self.shoal("ps", "shop")
            self.settle()
        self.settle()
        with self.load("the rollback"):
            type(self).edition = 1
            with starting_many():
                self.shoal("rollback", "-y", "shop")
            self.settle()

    def test_drain(self):
        node = self.node_of("orders")
        self.addCleanup(self.shoal, "node", "uncordon", node.name)
        with self.load("the drain"):
            moved = self.shoal("node", "drain", node.name).out
            self.assertRegex(moved, r"shop/billing\.\d moved")
            self.settle()

    def test_each_agent_restarts(self):
        containers = [member.containers() for member in self.members]
        incomplete = []

        def watch(seconds):
            end = time.monotonic() + seconds
            while time.monotonic() < end:
                incomplete.extend((time.strftime("%T"), member.name) for member in self.members
                                  if member.agent.process and not self.is_complete(member))
                time.sleep(0.25)

        with self.load("restarting each agent", may_lose=self.calls_need_the_agent):
            for member in reversed(self.members):
                member.agent.terminate()
                member.agent.start()
                watch(5)
            # By then, every client has had to send a heartbeat or to connect again.
            watch(35)
        self.assertEqual(incomplete, [])
        self.assertEqual([member.containers() for member in self.members], containers)

    def test_failure_of_a_replica(self):
        pid = next(pid for name, pid in self.node_of("billing").containers().items() if "billing." in name)
        with self.load("the crash", may_lose=True):
            os.kill(pid, signal.SIGKILL)
            took = self.wait("no node lists the crashed replica", lambda: all(
                len(self.instances(member, "billing")) == 2 for member in self.members), pause=0)
            report(f"the crashed replica left all lists after {took:.2f} s")
            self.settle()

    def test_power_cut(self):
        """It runs last, because the node does not return."""
        with starting_many():
            self.node_of("orders").cut_power()
            began = time.monotonic()
            self.wait("the node is missed", lambda: not self.all_are_listed())
            self.wait("the replacements have registered", self.all_are_listed)
        report(f"the replacements registered {time.monotonic() - began:.0f} s after the power cut")
        self.wait("calls succeed", self.serves)
        report(f"calls succeeded {time.monotonic() - began:.0f} s after the power cut")


class Spring(Calls):
    setting = ("config/application/currency", "USD")

    def refresh(self):
        """Most clients watch their configuration."""

    def test_new_configuration(self):
        self.shoal("kv", "put", *self.setting)
        self.refresh()
        took = self.wait("orders has the setting", lambda: "USD," in self.call(), pause=0)
        report(f"a response from another node had the new configuration after {took:.2f} s")
        self.wait("all have the setting", lambda: self.all_answer("USD,", f"billing {self.edition} USD"))


class EurekaBoot3(Spring):
    instances = staticmethod(shop.eureka_instances)

    def refresh(self):
        for replica in ("orders.0", *(f"billing.{index}" for index in range(self.replicas))):
            self.shoal("exec", f"shop/{replica}", "wget", "-qO-", "--header", "Content-Type: application/json",
                       "--post-data", "{}", "http://localhost:8080/actuator/refresh")

    def test_no_delta_is_requested(self):
        self.wait("the gateway has fetched the list twice",
                  lambda: self.first.shoal("logs", "shop/gateway").out.count("Getting all instance registry info") > 1)
        self.assertFalse("does not allow the delta" in self.first.shoal("logs", "shop").out)


class ConsulBoot3(Spring):
    instances = staticmethod(shop.consul_instances)


class Eureka(Operations, EurekaBoot3):
    pass


class Consul(Operations, ConsulBoot3):
    # This client has no list to fall back on if its cache expires during the restart.
    calls_need_the_agent = True


class AlibabaBoot3(Spring):
    instances = staticmethod(shop.nacos_instances)
    setting = ("nacos/public/DEFAULT_GROUP/shop.properties", "currency=USD")


class Alibaba(Operations, AlibabaBoot3):
    pass


class Dubbo2(Calls):
    instances = staticmethod(shop.dubbo_instances)


class Dubbo3Nacos2(Dubbo2):
    def test_new_configuration(self):
        key = "nacos/public/dubbo/example.Billing::.condition-router"
        self.shoal("kv", "put", key, "{configVersion: v3.0, scope: service, key: example.Billing, enabled: true, "
                                     "force: true, runtime: true, conditions: ['=> host = nowhere']}")
        self.addCleanup(self.shoal, "kv", "rm", key)
        took = self.wait("the rule blocks calls", lambda: self.call() == "lost: status 500", pause=0)
        report(f"a routing rule applied on another node after {took:.2f} s")


class Dubbo3(Operations, Dubbo3Nacos2):
    pass


class Python(Nodes):
    def test_sdk(self):
        ran = subprocess.run([os.environ["SHOAL_TEST_SDK_PYTHON"], Path(__file__).with_name("nacos_sdk.py"), shop.LOGS,
                              *(f"{member.host.address}:8848" for member in self.members[:2])],
                             check=True, stdout=subprocess.PIPE, text=True, timeout=shop.DEADLINE)
        report(ran.stdout.strip())


if __name__ == "__main__":
    main()
