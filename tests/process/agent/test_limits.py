"""Real agents with lowered limits and a shifted clock: what warns, what gives way, and what is removed."""
import os
import pathlib

from harness import ProcessTest, main, until
from state_size import measured_node, stored_bytes
from webhook_receiver import Receiver


class Limits(ProcessTest):
    def lowered(self, divisor, *names):
        """The wall clock of these nodes jumps by 25 hours when the file `self.day` is created."""
        self.day = pathlib.Path(self.root, "day")
        inside = ["env", f"SHOAL_TEST_LIMIT_DIVISOR={divisor}", "LD_PRELOAD=" + os.environ["SHOAL_DAY_LATER"],
                  f"DAY_LATER_FILE={self.day}", "DAY_LATER_WALL=1"]
        return self.joined(*(measured_node(self, name, inside) for name in names))

    def warnings(self, node):
        details = node.api("GET", "/v1/status")[1].get("warning_details", [])
        return " ".join(one["text"] for one in details if one["kind"] == "state-full")

    def fill(self, node, method, path, body):
        """Returns how many requests succeed. There must be a warning before the last of them."""
        warned = []
        while node.api(method, path.format(len(warned)), body)[0] == 200:
            warned.append(bool(self.warnings(node)))
            self.assertLess(len(warned), 200)
        self.assertEqual((warned[0], warned[-2]), (False, True))
        return len(warned)

    def test_values_leave_keys_to_jobs_and_deleted_keys_give_way(self):
        a, b = self.lowered(400, "a", "b")
        receiver = Receiver(self)
        self.assertEqual(a.api("PUT", "/v1/notify/ops", {"url": receiver.url})[0], 200)
        count = self.fill(a, "PUT", "/v1/kv/{}", {"value": "x"})
        self.apply(a, name="web", image="example/web", replicas=0)
        for number in range(count):
            self.assertEqual(a.api("DELETE", f"/v1/kv/{number}")[0], 200)
        self.assertEqual(a.api("PUT", "/v1/kv/new", {"value": "x"})[0], 413)
        for command in ("status", "doctor"):
            self.shows(b, [command], "of 100 keys")
        until(lambda: receiver.alerts("limit.near"), "the alert is sent", a, b)
        self.assertIn("of 100 keys", receiver.alerts("limit.near")[0]["message"])
        self.day.touch()
        until(lambda: receiver.alerts("limit.ok"), "the alert ends", a, b)
        self.assertEqual(len({one["id"] for one in receiver.alerts("limit.near")}), 1)

        def writes_without_b():
            b.kill()
            self.assertEqual(a.terminate(), 0)
            a.start()
            if a.api("PUT", "/v1/kv/new?acks=1", {"value": "x"})[0] == 200:
                return True
            b.start()
            until(lambda: not self.warnings(a), "the nodes have compared their states", a, b)
            return False

        # The nodes may not have compared their states since the jump of the clock.
        self.assertTrue(writes_without_b() or writes_without_b())
        self.assertEqual(self.warnings(a), "")

    def test_the_records_of_a_node(self):
        a, = self.lowered(200, "a")
        self.apply(a, name="web", image="example/web", replicas=15)
        self.shows(a, ["status"], "the share of node a", "of 20 records")
        self.assertEqual(a.cli("rm", "web", "-y").code, 0)
        until(lambda: not self.warnings(a), "the warning ends", a)

    def test_expired_tokens_do_not_count_and_are_removed(self):
        a, = self.lowered(100, "a")
        self.assertEqual(a.cli("access", "add", "recent", "--role", "read", "--for", "24h").code, 0)
        self.assertEqual(self.fill(a, "POST", "/v1/access/t{}", {"role": "read", "lifetime_ms": "30m"}), 9)
        self.day.touch()
        self.assertEqual(self.warnings(a), "")
        self.assertEqual(a.cli("access", "add", "new", "--role", "read").code, 0)
        self.assertEqual([one["name"] for one in a.api("GET", "/v1/access")[1]], ["new", "recent"])

    def test_join_tokens_warn_and_those_that_a_revocation_has_ended_are_removed(self):
        a, _ = self.lowered(100, "a", "b")
        self.assertEqual(a.cli("token", "rm", "default").code, 0)
        kinds = (("/v1/tokens", {}), ("/v1/access/{}", {"role": "read"}))
        self.assertEqual(self.fill(a, "POST", *kinds[0]), 10)
        for number in range(10):
            self.assertEqual(a.api("POST", f"/v1/access/t{number}", {"role": "read"})[0], 200)
        self.assertEqual(a.cli("node", "revoke", "b", "-y").code, 0)
        self.assertEqual(self.warnings(a), "")

        def shrinks(name, path, body):
            before = stored_bytes(a)
            self.assertEqual(a.api("POST", path.format(name), body)[0], 200)
            return stored_bytes(a) < before

        self.assertEqual([shrinks("today", *kind) for kind in kinds], [False, False])
        self.day.touch()
        self.assertEqual([shrinks("tomorrow", *kind) for kind in kinds], [True, True])
        self.assertEqual([one["name"] for one in a.api("GET", "/v1/access")[1]], ["today", "tomorrow"])

    def test_blocks_and_registered_services(self):
        a, = self.lowered(100, "a")
        self.assertEqual(self.fill(a, "PUT", "/v1/blocks/192.0.2.{}", {"for_ms": "1h"}), 50)
        self.day.touch()
        self.assertEqual(self.fill(a, "PUT", "/v1/services/s{}", {"name": "billing", "port": 1}), 10)

    def test_frequent_events_do_not_displace_a_failover(self):
        a, b = self.cluster("a", "b")
        self.apply(a, name="web", image="example/web", replicas=2)
        until(lambda: self.healthy_on(a, "web") == ["a", "b"], "both nodes run it", a, b)
        since = a.api("GET", "/v1/events")[1]["next"]
        b.kill()
        until(lambda: self.healthy_on(a, "web") == ["a", "a"], "the replica is replaced", a)
        rare = [one for one in a.api("GET", f"/v1/events?since={since}")[1]["events"]
                if one["kind"] == "member" or "placed on" in one["text"]]
        self.assertEqual({one["kind"] for one in rare}, {"member", "slot"})
        for number in range(1300):
            job = {"name": "busy", "image": "example/web", "replicas": 0, "labels": {"n": str(number)}}
            self.assertEqual(a.api("PUT", "/v1/jobs/busy?acks=1", job)[0], 200)
        events = a.api("GET", "/v1/events")[1]["events"]
        self.assertEqual([one for one in events if one in rare], rare)
        self.assertLessEqual(sum(one["kind"] == "job" for one in events), 1200)
        self.assertEqual(events, sorted(events, key=lambda one: one["sequence"]))


if __name__ == "__main__":
    main()
