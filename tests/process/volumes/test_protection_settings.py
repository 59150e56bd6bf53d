"""The standby and backup settings in `up`, `run` and `rollback`, and their alerts and metrics."""
import json
import os

from faces import FacesTest
from harness import BRIEF_UPDATE, BRIEF_WATCH, main, until
from webhook_receiver import Receiver


class ProtectionSettings(FacesTest):
    cli_environment = BRIEF_WATCH

    def ran(self, node, *words, code=0):
        ran = node.cli(*words)
        self.assertEqual(ran.code, code, ran)
        return ran.out + ran.err

    def up(self, node, extension=None, volume=None, code=0, **keys):
        model = {"name": "shop", "x-shoal": extension, "volumes": {"data": {"x-shoal": volume}},
                 "services": {"db": {"image": "example/db", "restart": "always", "volumes": ["data:/data"],
                                     "deploy": {"update_config": BRIEF_UPDATE}, **keys}}}
        path = os.path.join(self.root, "compose.yaml")
        with open(path, "w") as file:
            json.dump(model, file)
        return self.ran(node, "up", "-y", path, code=code)

    def metrics(self):
        return "".join(self.ask(node.prometheus, "GET", "/metrics")[1] for node in self.nodes)

    def test_the_settings_restart_nothing_and_survive_a_rollback(self):
        a, = self.cluster("a")
        a.cli_environment = {}  # A project is up to date only after the whole watch.
        self.assertIn("shop_data exists only once; for backups", self.up(a))
        epoch = self.job(a, "shop%2Fdb")["slots"][0]["epoch"]
        both = {"standby": True, "backup": True}
        text = self.up(a, both)
        for part in ("standby.copies: added 1", "until a second node joins", "shoal backup init TARGET"):
            self.assertIn(part, text)
        self.assertNotIn("only once", text)
        self.assertEqual(self.job(a, "shop%2Fdb")["slots"][0]["epoch"], epoch)
        self.assertIn("up to date", self.up(a, both))
        self.assertRegex(self.ran(a, "inspect", "shop/db"), r"standby +copies=1")
        self.up(a, both, image="example/db:2")
        self.assertIn("keeps its current standby", self.ran(a, "rollback", "-y", "shop", "--to", "1"))
        job = self.job(a, "shop%2Fdb")
        self.assertEqual((job["image"], job["standby"], job["backup"]),
                         ("example/db", {"copies": 1}, {"enabled": True}))

    def test_a_volume_in_the_group_of_a_protected_one_is_not_called_single(self):
        a, = self.cluster("a")
        services = {"db": {"image": "example/db", "volumes": ["data:/data"], "x-shoal": {"backup": True}},
                    "web": {"image": "example/web", "volumes": ["data:/data", "own:/own"]}}
        model = {"name": "shop", "services": services, "volumes": {"data": {}, "own": {}}}
        ran = a.cli("up", "-y", "-", stdin=json.dumps(model).encode())
        self.assertEqual(ran.code, 0, ran)
        self.assertNotIn("only once", ran.err)

    def test_settings_without_an_effect_are_reported(self):
        a, = self.cluster("a")
        self.assertNotIn("no effect", self.up(a, {"standby": True}, volumes=[]))
        self.assertIn("no effect", self.up(a, volumes=[], **{"x-shoal": {"backup": True}}))
        self.assertIn("Mars/Base", self.up(a, {"backup": {"timezone": "Mars/Base"}}, code=1))
        status, _ = a.api("PUT", "/v1/jobs/x",
                          {"name": "x", "image": "x", "backup": {"enabled": True, "timezone": "Mars/Base"}})
        self.assertEqual(status, 400)
        self.assertIn("no effect", self.ran(a, "run", "-d", "--standby", "example/db"))
        self.assertIn("global job", self.ran(a, "run", "-d", "--standby", "--global", "example/db", code=1))
        self.assertNotIn("no effect", self.ran(a, "run", "-d", "--name", "db", "-v", "db:/data", "--backup",
                                               "--on-volume-node-loss", "standby", "example/db"))
        self.assertEqual(self.job(a, "db")["standby"], {"copies": 1})

    def test_a_host_directory_is_excluded_by_the_name_of_its_volume(self):
        a, = self.cluster("a")
        a.cli_environment = {}  # A project is up to date only after the whole watch.
        for expected in ("empty after a takeover", "up to date"):
            self.assertIn(expected, self.up(a, volume={"standby": True}, volumes=["data:/data", "./logs:/logs"]))
        self.assertEqual(self.job(a, "shop%2Fdb")["standby"], {"copies": 1, "exclude": ["shop.logs"]})

    def test_read_only_system_directories_are_not_copied(self):
        a, = self.cluster("a")
        system = ["/", "/dev", "/proc", "/run", "/sys/fs", "/var/run"]
        mounts = [f"{path}:/m{index}:ro" for index, path in enumerate([*system, "/system", "/run/media/disk"])]
        model = {"x-shoal": {"standby": True}, "services": {"db": {"image": "x", "volumes": [*mounts, "/run/db:/db"]}}}
        plan = a.cli("up", "--dry-run", "-p", "shop", "-", stdin=json.dumps(model).encode())
        self.assertIn(f"empty after a takeover: {', '.join(system)}\n", plan.err)
        self.up(a, volumes=["/proc:/host:ro"])
        self.assertFalse(self.job(a, "shop%2Fdb").get("standby"))
        self.up(a, {"standby": True, "backup": True}, volumes=["/proc:/host:ro"])
        job = self.job(a, "shop%2Fdb")
        self.assertEqual([job[key]["exclude"] for key in ("standby", "backup")], [["shop.-proc"]] * 2)

    def test_a_moved_host_directory_is_not_linked_again(self):
        a, b = self.cluster("a", "b")
        self.assertIn("add 'x-shoal: {standby: true}'", self.up(a, volumes=["./files:/files"]))
        self.ran(a, "volume", "mv", "-y", "shop.files", "b")
        self.ran(a, "down", "-y", "-p", "shop")
        for node in (a, b):
            self.assertIn("its data is in volume shop.files.0 on b", self.up(node, volumes=["./files:/files"]))
            self.assertEqual(self.healthy_on(node, "shop%2Fdb"), ["b"])
        self.ran(a, "down", "-y", "-p", "shop")
        self.assertIn("shoal volume mv shop.more.0 b", self.up(a, volumes=["./files:/files", "./more:/more"], code=3))

    def test_a_missing_standby_and_a_kept_copy_are_reported(self):
        a, b = self.with_faces("a", "b")
        receiver = Receiver(self)
        added = a.cli("notify", "add", "ops", "--url-file", "-", "--on", "standby.late,standby.ready,backup.failed",
                      stdin=receiver.url.encode())
        self.assertEqual(added.code, 0, added)
        self.ran(a, "node", "cordon", "b")
        self.up(a, {"standby": True, "backup": {"schedule": "@every 5s"}})
        until(lambda: receiver.alerts("standby.late") and receiver.alerts("backup.failed"), "both are reported", a, b)
        self.assertIn("shop_data.0: a standby is missing: b ", receiver.alerts("standby.late")[0]["message"])
        self.assertEqual(self.metrics().count('shoal_volume_standby_late{volume="shop_data.0"} 1'), 1)
        self.assertIn('shoal_volume_backup_failing{volume="shop_data.0"} 1', self.metrics())
        self.ran(a, "node", "uncordon", "b")
        until(lambda: receiver.alerts("standby.ready"), "the recovery is reported", a, b)
        for name in ("age", "pause"):
            self.assertIn(f'shoal_volume_standby_{name}_seconds{{volume="shop_data.0",standby="b"}}', self.metrics())
        self.ran(a, "volume", "use", "-y", "shop_data", "--node", "b", "--force")
        until(lambda: 'shoal_volume_kept_copies{volume="shop_data.0"} 1' in self.metrics(), "a keeps a copy", a, b)
        self.assertIn("shoal volume rm shop_data.0 --node a --kept", self.ran(a, "down", "-y", "-v", "-p", "shop"))


if __name__ == "__main__":
    main()
