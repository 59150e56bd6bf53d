"""Webhooks with real agents, and a receiver that the test starts."""
import glob
import os

from faces import FacesTest
from harness import main, until
from webhook_receiver import SECRET, Receiver


class Alerts(FacesTest):
    def add(self, node, name, url, *flags, code=0):
        ran = node.cli("notify", "add", name, "--url-file", "-", *flags, stdin=url.encode() + b"\n")
        self.assertEqual(ran.code, code, ran)
        self.assertNotIn(SECRET, ran.out + ran.err)
        return ran

    def receives(self, receiver, kind, status=200):
        until(lambda: receiver.alerts(kind, status), f"{kind} is answered with {status}", *self.nodes)
        return receiver.alerts(kind, status)[0]

    def test_a_successor_sends_what_was_refused_with_the_same_id_and_reports_the_lost_node(self):
        nodes = self.with_faces("a", "b", "c")
        receiver = Receiver(self, status=500)
        self.add(nodes[0], "ops", receiver.url)
        self.apply(nodes[0], name="shop/web", image="fake/exit:3")
        refused = self.receives(receiver, "job.down", 500)
        self.assertEqual((refused["subject"], refused["sees"], refused["members"]), ("shop/web", 3, 3))
        sender = next(node for node in nodes if node.name == refused["node"])
        other = next(node for node in nodes if node is not sender)
        for node in nodes:
            self.shows(node, ("status",), "webhook 'ops' has been failing", "HTTP 500")
        self.assertIn('shoal_webhook_failing{webhook="ops"} 1', self.ask(other.prometheus, "GET", "/metrics")[1])
        sender.kill()
        receiver.status = 200
        self.assertEqual(self.receives(receiver, "job.down")["id"], refused["id"])
        until(lambda: "failure" not in other.api("GET", "/v1/notify")[1][0], "the warning ends", other)
        self.assertEqual(other.cli("stop", "shop/web").code, 0)
        self.receives(receiver, "job.up")
        self.assertEqual(self.receives(receiver, "node.down")["subject"], sender.name)
        sender.start()
        self.assertEqual(self.receives(receiver, "node.up")["subject"], sender.name)
        self.assertEqual([len(receiver.alerts(kind)) for kind in ("job.up", "node.down")], [1, 1])

    def test_each_webhook_gets_its_kinds_in_its_format(self):
        a, = self.with_faces("a")
        chat, pulse, elsewhere, alertmanager = (Receiver(self) for _ in range(4))
        self.add(a, "chat", chat.url, "--project", "shop", "--on", "release.failed,release.rolled-back")
        self.add(a, "pulse", pulse.url, "--heartbeat", "1s", "--on", "heartbeat")
        self.add(a, "elsewhere", elsewhere.url, "--project", "blog")
        self.add(a, "pager", alertmanager.url, "--format", "alertmanager", "--on", "release.failed")
        self.apply(a, name="shop/web", image="example/web")
        until(lambda: self.healthy_on(a, "shop%2Fweb") == ["a"], "the first version runs", a)
        self.apply(a, name="shop/web", image="fake/exit:3", update={"monitor_ms": 1000, "failure_action": "rollback"})
        self.assertIn("rolled back to release", self.receives(chat, "release.rolled-back")["text"])
        self.assertEqual([one["body"]["kind"] for one in chat.requests], ["release.failed", "release.rolled-back"])
        first = chat.requests[0]
        self.assertEqual((first["path"], first["headers"]["Content-Type"]), ("/" + SECRET, "application/json"))
        self.assertEqual((first["headers"]["X-Template"], first["headers"]["X-Message"]), ("yes", "{{.message}}"))
        until(lambda: alertmanager.requests and len(pulse.requests) > 1, "the others are told", a)
        alert, = alertmanager.requests[0]["body"]
        self.assertEqual((alert["labels"]["alertname"], alert["labels"]["service"]), ("ShoalReleaseFailed", "web"))
        self.assertLess(alert["startsAt"], alert["endsAt"])
        self.assertEqual({one["body"]["kind"] for one in list(pulse.requests)}, {"heartbeat"})
        self.assertEqual(elsewhere.requests, [])
        metrics = self.ask(a.prometheus, "GET", "/metrics")[1]
        self.assertIn('shoal_service_release_state{project="shop",service="web",state="rolled-back"} 1', metrics)
        self.assertIn('shoal_node_drained{node="a"} 0', metrics)

    def test_the_rollback_of_a_failed_release_on_request_is_reported(self):
        a, = self.cluster("a")
        receiver = Receiver(self)
        self.add(a, "ops", receiver.url)
        self.apply(a, name="shop/web", image="example/web")
        until(lambda: self.healthy_on(a, "shop%2Fweb") == ["a"], "the first version runs", a)
        self.apply(a, name="shop/web", image="fake/exit:3", update={"monitor_ms": 1000, "failure_action": "pause"})
        self.receives(receiver, "release.failed")
        ran = a.cli("rollback", "-y", "shop/web")
        self.assertEqual(ran.code, 0, ran)
        self.assertIn("shop/web: rolled back to the version of release",
                      self.receives(receiver, "release.rolled-back")["message"])

    def test_a_failed_run_is_reported(self):
        a, = self.with_faces("a")
        receiver = Receiver(self)
        self.add(a, "ops", receiver.url)
        self.apply(a, name="report", image="fake/exit:3", schedule=[{"cron": "@every 1s"}])
        self.assertEqual(self.receives(receiver, "run.failed")["subject"], "report")
        self.assertIn('shoal_service_last_run_timestamp_seconds{project="",service="report",state="failed"}',
                      self.ask(a.prometheus, "GET", "/metrics")[1])

    def test_a_run_that_blocks_its_schedule_is_reported(self):
        a, = self.cluster("a")
        receiver = Receiver(self)
        self.add(a, "ops", receiver.url)
        self.apply(a, name="report", image="example/hangs", schedule=[{"cron": "@every 1s"}])
        self.assertIn("later runs are skipped", self.receives(receiver, "run.missed")["message"])

    def test_the_commands_work_and_nothing_shows_the_url(self):
        a, = self.joined(self.node("a", flags=["--record", os.path.join(self.root, "a", "recording")]))
        receiver = Receiver(self)
        self.add(a, "ops", receiver.url)
        self.assertIn("--replace", self.add(a, "ops", receiver.url, code=6).err)
        self.assertEqual(a.cli("notify", "test", "ops").out, "webhook 'ops' accepted a test alert from a\n")
        self.assertEqual(len(receiver.alerts("test")), 1)
        self.assertEqual(a.cli("notify", "ls").out.split()[6:], ["ops", "json", "-", "all", "-", "ok"])
        receiver.status = 307
        ran = a.cli("notify", "test", "ops")
        self.assertEqual((ran.code, len(receiver.requests)), (1, 2), ran)
        self.assertIn("redirects are not followed", ran.err)
        self.shows(a, ("notify", "ls"), "failing since")
        self.add(a, "ops", receiver.url, "--replace", "--project", "shop")
        self.assertEqual(a.cli("notify", "ls", "--json").json()[0]["project"], "shop")
        for words in (("notify", "ls", "--json"), ("status", "--json"), ("events",), ("kv", "ls")):
            self.assertNotIn(SECRET, repr(a.cli(*words)) + ran.err)
        self.assertEqual([a.cli("notify", verb, "ops").code for verb in ("rm", "rm", "test")], [0, 1, 1])
        self.assertEqual(a.terminate(), 0)
        for path in filter(os.path.isfile, glob.glob(a.dir + "/**", recursive=True)):
            with open(path, "rb") as file:
                self.assertNotIn(SECRET.encode(), file.read(), path)

    def test_bad_input_is_refused_and_nothing_is_written(self):
        a, = self.cluster("a")
        url = Receiver(self).url
        for name, given, flags, text in (
                ("Ops", url, (), "lower-case"), ("ops", url[len("http://"):], (), "https://HOST/PATH"),
                ("ops", url, ("--on", "job.dwon"), "release.rolled-back"), ("ops", url, ("--format", "xml"), "json"),
                ("ops", url, ("--on", "heartbeat"), "--heartbeat 1m"), ("ops", url, ("--heartbeat", "5ms"), "1s"),
                ("ops", url, ("--format", "alertmanager", "--on", "job.up"), "job.down")):
            ran = a.cli("notify", "add", name, "--url-file", "-", *flags, stdin=given.encode())
            self.assertNotEqual(ran.code, 0, ran)
            self.assertIn(text, ran.err)
            self.assertNotIn(SECRET, ran.err)
        ran = a.cli("notify", "add", "ops", "--url-file", url)
        self.assertEqual((ran.code, SECRET in ran.err), (2, False), ran)
        self.assertEqual(a.api("GET", "/v1/notify"), (200, []))

    def test_only_a_caller_on_the_socket_reaches_loopback(self):
        a, b = self.cluster("a", "b")
        receiver = Receiver(self)
        self.assertEqual(a.api("PUT", "/v1/notify/ops?node=b", {"url": receiver.url})[0], 403)
        # This spelling of the receiver's address is recognized only when the node connects.
        self.add(a, "ops", receiver.url.replace("127.0.0.1", "127.1"), "--node", "b")
        self.assertIn("connects to loopback", b.cli("notify", "test", "ops").err)
        self.assertEqual(receiver.requests, [])


if __name__ == "__main__":
    main()
