"""What commands say in a drain, an outage or a refusal: one line for one fact."""
import json
import signal

from copy_fixtures import ready_standbys
from harness import main, until
from test_maintenance import drain_for_shutdown
from volume_case import VolumeTest


class SaidOnce(VolumeTest):
    def test_a_drain_says_where_a_volume_went(self):
        holder, standby = self.with_standby("a", "b")
        self.assertRegex(self.shoal(holder, "node", "drain", holder.name).out,
                         rf"^moved data.0 from . to {standby.name}; db.0 was down for [\d.]+s\n. is drained\n$")

    def test_an_automatic_takeover_is_announced_and_no_command_advised(self):
        self.without_stall_grace()
        a, *_ = self.cluster("a", "b", "c")
        holder = self.run_job(a, "db", ["data"], restart="always", on_volume_node_loss="standby",
                              standby={"copies": 1, "after_ms": 600_000})
        other = next(one for one in self.nodes if one is not holder)
        until(lambda: ready_standbys(other), "the standby is ready", other)
        holder.signal(signal.SIGSTOP)
        self.shows(other, ["ps"], "takes over by itself once that node has been dead for 600s")
        self.assertNotIn("volume use", self.shoal(other, "ps").out)

    def test_a_standby_that_is_only_a_last_resort_is_offered_at_once(self):
        self.without_stall_grace()
        a, *_ = self.cluster("a", "b", "c")
        holder = self.run_job(a, "db", ["data"], restart="always", on_volume_node_loss="recreate",
                              standby={"copies": 1, "after_ms": 600_000})
        other = next(one for one in self.nodes if one is not holder)
        until(lambda: ready_standbys(other), "the standby is ready", other)
        holder.signal(signal.SIGSTOP)
        self.shows(other, ["status"], "takes over by itself", "shoal volume use data.0")

    def test_status_names_the_service_whose_node_has_shut_down(self):
        a, b = self.cluster("a", "b")
        self.run_job(a, "db", ["data"], restart="always", constraints=["node.name == b"])
        drain_for_shutdown(b)
        until(lambda: a.api("GET", "/v1/nodes/b")[1]["shutdown"] == "finished", "a knows of the shutdown", a)
        b.terminate()
        self.shows(a, ["status"], "degraded db 0/1", "holds volume data.0 and has shut down")

    def test_the_reasons_of_a_refused_global_job_are_given_once(self):
        a, _ = self.cluster("a", "b")
        ran = self.shoal(a, "run", "--name", "big", "--global", "--memory", "9000GiB", "x", code=3)
        for text in (ran.out + ran.err, self.shoal(a, "explain", "big").out):
            self.assertEqual(text.count("not placed"), 1, text)
        self.assertNotIn("PRICE", ran.out)

    def test_a_linger_is_a_duration_in_the_plan_and_a_row_of_ps(self):
        a, = self.cluster("a")
        for more in ({}, {"x-shoal": {"linger": "1h"}}):
            file = {"services": {"web": {"image": "x", "restart": "always", "scale": 2, **more}}}
            ran = a.cli("up", "-d", "-y", "-p", "shop", "-f", "-", stdin=json.dumps(file).encode())
            until(lambda: len(self.healthy_on(a, "shop/web")) == 2, "both run", a)
        self.assertIn("linger: added 1h", ran.out + ran.err)
        self.shoal(a, "scale", "-d", "web=1")
        for words in (["ps"], ["ps", "web"]):
            self.shows(a, words, "shop/web.1 a draining", "lingers for 3600s")

    def test_an_aborted_canary_was_ready(self):
        a, = self.cluster("a")
        for image, flags, state in (("x", [], "2/2"), ("y", ["--canary", "1"], "1 of 1 ready")):
            file = {"services": {"web": {"image": image, "restart": "always", "scale": 2}}}
            a.cli("up", "-y", "-p", "shop", "-f", "-", *flags, stdin=json.dumps(file).encode())
            self.shows(a, ["ls"], state)
        self.shoal(a, "abort", "shop")
        self.shows(a, ["explain", "web"], "shop/web was not promoted, and the release was aborted")


if __name__ == "__main__":
    main()
