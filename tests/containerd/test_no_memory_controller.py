"""A host whose kernel has no memory controller, as Raspberry Pi OS boots by default."""
import json
import os
import pathlib
import subprocess

from harness import main
from make_image import NAME
from one_node import OneNode

CONTROLLERS = pathlib.Path("/sys/fs/cgroup/cgroup.controllers")


def setUpModule():
    """Hides the controller in the mount namespace of this test."""
    assert "SHOAL_RUN" in os.environ, "run this in a world of its own: scripts/lab/world.py COMMAND..."
    if CONTROLLERS.exists():
        stand_in = pathlib.Path(os.environ["TMPDIR"], "controllers")
        stand_in.write_text(CONTROLLERS.read_text().replace("memory", ""))
        subprocess.run(["mount", "--bind", stand_in, CONTROLLERS], check=True)
    else:
        subprocess.run(["umount", "/sys/fs/cgroup/memory"], check=True)


class NoMemoryController(OneNode):
    def ok(self, *words):
        ran = self.agent.cli(*words)
        self.assertEqual(ran.code, 0, ran)
        return ran

    def test_containers_with_memory_settings_run_with_a_warning_and_have_cpu_statistics(self):
        file = pathlib.Path(self.root, "compose.yaml")
        file.write_text(json.dumps({"name": "shop", "services": {
            "web": {"image": NAME, "init": True, "mem_limit": "64m"},
            "db": {"image": NAME, "init": True, "mem_reservation": "32m"}}}))
        warning = "node a does not enforce the memory settings of "
        self.assertIn(warning + "shop/db, shop/web", self.ok("up", "-y", "-f", str(file)).err)
        self.assertIn(warning + "one", self.ok("run", "--name", "one", "--init", "--memory", "64MiB", NAME).err)
        self.shows(self.agent, ["status"], "cgroup_enable=memory")
        (usage,) = self.ok("stats", "shop/web", "-o", "json").json()
        self.assertGreater(usage["cpu_ns"], 0)
        self.assertEqual(usage["memory_limit_bytes"], 0)


if __name__ == "__main__":
    main()
