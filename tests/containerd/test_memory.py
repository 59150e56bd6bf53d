"""Which containers the kernel kills when a node runs out of memory, and what is said about it."""
from pathlib import Path

from harness import main, until
from one_node import OneNode

MIB = 1 << 20
EATER = "x=aaaaaaaa; while :; do x=$x$x; done"
NODE_WAS_SHORT = "the node had no memory left"


def holding(mib):
    """dd keeps its buffer, because only the first byte is read."""
    return f"dd if=/dev/zero bs={mib}M count=1 | (head -c 1 > /dev/null; echo filled; sleep 1000)"


class Memory(OneNode):
    def run_job(self, name, script="exec sleep 1000", **more):
        self.apply(self.agent, name=name, image="test/busybox:1", command=["sh", "-c", script], **more)

    def scores(self):
        """The scores of the running containers, by the variable WHO in their environment."""
        out = {}
        for pid in self.containerd.pids().values():
            variables = Path(f"/proc/{pid}/environ").read_text().split("\0")
            for who in (one[4:] for one in variables if one.startswith("WHO=")):
                out[who] = int(Path(f"/proc/{pid}/oom_score_adj").read_text())
        return out

    def parent_file(self, version_1, version_2):
        """A file of the cgroup that contains all containers of the agent."""
        unified = Path("/sys/fs/cgroup/cgroup.controllers").exists()
        root = Path("/sys/fs/cgroup" if unified else "/sys/fs/cgroup/memory")
        return root / "shoal" / self.containerd.name_space / (version_2 if unified else version_1)

    def limit_node(self, size):
        self.parent_file("memory.limit_in_bytes", "memory.max").write_text(str(size))
        if (swap := self.parent_file("memory.swappiness", "memory.swap.max")).exists():
            swap.write_text("0")

    def is_short(self):
        return self.agent.api("GET", "/v1/nodes")[1][0].get("short_of_memory", False)

    def test_each_container_gets_the_score_of_its_kind(self):
        jobs = {"plain": {}, "reserved": {"memory_reservation": "32MiB"},
                "stateful": {"mounts": [{"type": "volume", "source": "data", "target": "/data"}]},
                "task": {"batch": {"enabled": True}, "memory": "32MiB"},
                "zero": {"process": {"oom_score_adj": 0}}, "stated": {"process": {"oom_score_adj": 7}},
                "pod": {"memory": "32MiB", "containers": [{"name": "side", "image": "test/busybox:1",
                                                           "command": ["sleep", "1000"],
                                                           "environment": {"WHO": "side"}}]}}
        for name, more in jobs.items():
            self.run_job(name, environment={"WHO": name}, **more)
        until(lambda: len(self.scores()) == len(jobs) + 1, "all containers run", self.agent)
        self.assertEqual(self.scores(), {"plain": 500, "reserved": 0, "stateful": 0, "task": 900, "zero": 0,
                                         "stated": 7, "pod": 0, "side": 500})

    def test_a_database_survives_unreserved_workers_and_is_not_said_to_have_lost_a_process(self):
        self.run_job("db", holding(100), memory="150MiB")
        self.shows(self.agent, ["logs", "db"], "filled")
        self.limit_node(int(self.parent_file("memory.usage_in_bytes", "memory.current").read_text()) + 3 * MIB)
        until(self.is_short, "the limit of the parent cgroup counts", self.agent)
        self.limit_node(192 * MIB)
        until(lambda: not self.is_short(), "the shortage ends", self.agent)

        self.run_job("greedy", EATER, memory="1GiB", restart="never", process={"oom_score_adj": 1000})
        self.shows(self.agent, ["ps", "greedy"], "out of memory: killed by signal 9; " + NODE_WAS_SHORT)

        self.run_job("workers", holding(60), replicas=2, restart="never")
        self.shows(self.agent, ["ps", "workers"], "one of its processes was killed", NODE_WAS_SHORT)
        (replica,) = self.job(self.agent, "db")["slots"]
        self.assertEqual((replica["state"], replica["restarts"]), ("healthy", 0))
        self.assertNotIn("killed", str(replica))


if __name__ == "__main__":
    main()
