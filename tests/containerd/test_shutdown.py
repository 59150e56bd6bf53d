"""What happens before a machine goes down: containers end as they want to, and run again after it."""
import os
import subprocess

from harness import Ran, main, until
from one_node import OneNode

# As a database: done with status 0 when its image's signal comes, and with a word about it.
STORE = ["sh", "-c", "trap 'echo closed; exit 0' INT; echo opened; while :; do sleep 0.1; done"]
DEAF = ["sh", "-c", "trap '' INT TERM; echo deaf; while :; do sleep 0.1; done"]


class Shutdown(OneNode):
    def run_job(self, name, command, **more):
        self.apply(self.agent, name=name, image="test/busybox:1", command=command, **more)

    def healthy(self, *names):
        for name in names:
            until(lambda: self.healthy_on(self.agent, name) == ["a"], f"{name} runs", self.agent)

    def end_containers(self, *flags):
        """As the unit does that systemd stops last of ours."""
        environment = {k: v for k, v in os.environ.items() if not k.startswith("SHOAL_")}
        return Ran(subprocess.run(self.agent.command("--end-containers", *flags), stdin=subprocess.DEVNULL,
                                  stdout=subprocess.PIPE, stderr=subprocess.PIPE, env=environment, check=False))

    def said(self, name):
        return self.agent.cli("logs", "-q", name).out.split()

    def test_what_was_ended_in_order_runs_again_and_what_was_done_does_not(self):
        self.run_job("store", STORE, restart="never")
        self.run_job("shy", STORE, restart="on-failure")
        self.run_job("deaf", DEAF, stop_grace_ms=300)
        self.run_job("done", ["sh", "-c", "echo once"], restart="never")
        self.healthy("store", "shy", "deaf")
        until(lambda: self.job(self.agent, "done")["slots"][0]["state"] == "complete", "done is done", self.agent)
        for name in ("store", "shy", "deaf"):
            until(lambda: len(self.said(name)) == 1, f"{name} has begun", self.agent)
        before = self.containerd.pids()
        self.assertEqual(self.agent.terminate(), 0)
        self.assertEqual(self.containerd.pids(), before, "the end of the agent alone ends nothing")

        ran = self.end_containers()
        self.assertEqual(ran.code, 0, ran)
        self.assertEqual(self.containerd.pids(), {})
        self.assertIn("stopping 3 containers\n", ran.err)
        self.assertIn("deaf.0 did not exit within 0.3 s of SIGINT and is killed\n", ran.err)
        self.assertEqual(ran.err.count("did not exit"), 1, ran)

        self.agent.start()
        self.healthy("store", "shy", "deaf")
        for name, words in (("store", ["opened", "closed", "opened"]), ("shy", ["opened", "closed", "opened"]),
                            ("deaf", ["deaf", "deaf"]), ("done", ["once"])):
            until(lambda: self.said(name) == words, f"{name} said {words}, not {self.said(name)}", self.agent)

    def test_the_containers_of_a_pod_stop_in_their_order(self):
        def program(name, last_words):
            return ["sh", "-c", f"trap '{last_words}; echo {name} >> /data/ends; exit' INT; "
                                f"echo {name}-runs $(cat /data/ends); while :; do sleep 0.1; done"]

        others = [{"name": name, "role": name, "image": "test/busybox:1", "command": program(name, last_words)}
                  for name, last_words in (("sidecar", ":"), ("companion", "sleep 1"))]
        mounts = [{"type": "volume", "source": "ends", "target": "/data", **more}
                  for more in ({}, {"container": "sidecar"}, {"container": "companion"})]
        self.run_job("pod", program("main", "sleep 0.5"), containers=others, mounts=mounts, stop_grace_ms=120_000)
        self.healthy("pod")
        for name in ("sidecar", "companion"):
            until(lambda: "-runs" in self.agent.cli("logs", "-c", name, "pod").out, f"{name} has begun", self.agent)
        until(lambda: "main-runs" in self.said("pod"), "the main container has begun", self.agent)
        self.assertEqual(self.agent.terminate(), 0)
        self.assertEqual(self.end_containers().code, 0)
        self.agent.start()
        until(lambda: self.said("pod").count("main-runs") == 2, "the pod runs again", self.agent)
        self.assertIn("main-runs companion main sidecar", " ".join(self.said("pod")))

    def test_a_running_agent_is_in_the_way(self):
        self.run_job("store", STORE)
        self.healthy("store")
        before = self.containerd.pids()
        ran = self.end_containers()
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("the agent of this node is running", ran.err)
        self.assertEqual(self.containerd.pids(), before)

    def test_a_containerd_that_is_away_is_waited_for_only_while_something_may_run(self):
        self.run_job("store", STORE)
        self.healthy("store")
        self.assertEqual(self.agent.terminate(), 0)
        self.containerd.kill()
        ran = self.end_containers()
        self.assertEqual(ran.code, 1, ran)
        self.assertIn("running containers are left for the system to stop", ran.err)
        self.containerd.start()
        self.assertEqual(self.end_containers().code, 0)
        self.assertEqual(self.containerd.pids(), {})
        self.containerd.kill()
        ran = self.end_containers()
        self.assertEqual((ran.code, ran.err), (0, ""), ran)

    def test_settings_that_are_wrong_keep_nobody_from_ending(self):
        self.run_job("store", STORE)
        self.healthy("store")
        self.assertEqual(self.agent.terminate(), 0)
        path = os.path.join(self.root, "agent.yaml")
        with open(path, "w", encoding="utf-8") as file:
            file.write("zome: a\n")
        ran = self.end_containers("--config", path)
        self.assertEqual(ran.code, 0, ran)
        self.assertIn(f"{path}:1:1: ", ran.err)
        self.assertEqual(self.containerd.pids(), {})


if __name__ == "__main__":
    main()
