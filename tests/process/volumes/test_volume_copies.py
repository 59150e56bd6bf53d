"""The commands that move volumes and manage their copies, on real agents with the fake runtime."""
import glob
import os
import pathlib
import shutil
import signal
from concurrent.futures import ThreadPoolExecutor

from harness import ProcessTest, main, until

# After the first round, only `volume sync` begins another.
STANDBY = {"copies": 1, "every_ms": 3_600_000}


def row(node, name="data.0"):
    """The entry of the volume that has its copies; empty if there is none."""
    rows = node.api("GET", "/v1/volumes?sizes=false")[1]
    return next((one for one in rows if one["name"] == name and (one["holder"] or not one["node"])), {})


def file_of(node, volume="data"):
    directory, = glob.glob(os.path.join(node.data, "volumes", "*", volume, "0"))
    return pathlib.Path(directory, "rows")


class VolumeCopies(ProcessTest):
    def says(self, node, line, code=0, *texts, **options):
        """Runs a command, checks its exit status and its output, and returns the output."""
        ran = node.cli(*line.split(), **options)
        self.assertEqual(ran.code, code, ran)
        output = " ".join((ran.out + ran.err).split())
        for text in texts:
            self.assertIn(text, output)
        return output

    def start_on(self, node, name, *volumes, **job):
        """Starts a job on this node, and writes "first" to its volumes."""
        job.update(name=name, image="example/db", restart="always",
                   mounts=[{"type": "volume", "source": one, "target": f"/{one}"} for one in volumes])
        self.apply(node, **{**job, "constraints": [f"node.name == {node.name}"]})
        until(lambda: self.healthy_on(node, name) == [node.name], f"{name} runs", node)
        self.apply(node, **job)
        for volume in volumes:
            file_of(node, volume).write_text("first")
            until(lambda: all(row(one, f"{volume}.0").get("used") for one in self.nodes), "all know it", node)

    def has_standby(self, standby, volume="data.0", state="ready"):
        for node in self.nodes:
            until(lambda: [(one["node"], one["state"]) for one in row(node, volume).get("standbys", [])]
                  == [(standby.name, state)], f"{node.name} sees the standby", *self.nodes)
        return row(standby, volume)["standbys"][0]

    def with_standby(self):
        a, b = self.cluster("a", "b")
        self.start_on(a, "db", "data", standby=STANDBY)
        self.has_standby(b)
        self.says(b, "volume sync data", 0, "synced data.0 to b")
        return a, b

    def test_a_group_moves_there_and_back(self):
        a, b, c = self.cluster("a", "b", "c")
        self.start_on(a, "db", "data", "log")
        self.assertNotIn("warning: volume", self.says(c, "status", 0, "exist only once: data.0, log.0"))
        self.says(c, "volume mv data b", 0, "moved data.0, log.0 from a to b; db.0 was down for")
        self.assertEqual(self.healthy_on(c, "db"), ["b"])
        self.assertEqual([file_of(b, one).read_text() for one in ("data", "log")], ["first"] * 2)
        self.assertNotIn("stale", self.says(c, "volume ls") + self.says(c, "status"))
        file_of(b).write_text("second")
        self.assertEqual(c.cli("volume", "mv", "log.0", "a", "-o", "json").json()["node"], "a")
        self.assertEqual(file_of(a).read_text(), "second")

    def test_what_cannot_be_done_is_refused(self):
        a, b = self.cluster("a", "b")
        self.start_on(a, "db", "data", constraints=["node.name == a"])
        for line, code, text in (("mv none", 1, "there is no volume 'none'"), ("mv data x", 1, "there is no node 'x'"),
                                 ("mv data a", 6, "already on a"), ("mv data b", 3, "node.name == a"),
                                 ("mv data", 3, "cannot move"), ("mv data --cancel", 6, "not being moved"),
                                 ("mv data b --cancel", 2, "--cancel"), ("mv data --node b", 2, "not the target"),
                                 ("sync data", 6, "has no standby"), ("use data -y", 2, "--node"),
                                 ("use data --node b -y", 1, "no copies"), ("rm data --kept -y", 2, "--node"),
                                 ("rm data --node a --kept -y", 1, "no copies"), ("rm data --copy 1 -y", 2, "--kept")):
            with self.subTest(line):
                self.says(b, "volume " + line, code, text)
        for path, body, status in (("data/move", {}, 400), ("data.0/move", {"to": 1}, 400),
                                   ("data.0/move", {"node": "b"}, 400), ("data.0/use", {"copy": "x"}, 400),
                                   ("data.0/use", {"copy": "1" * 16}, 404), ("data.0/use", {}, 409),
                                   ("data.0/sync?node=b", {}, 404)):
            self.assertEqual(a.api("POST", "/v1/volumes/" + path, body)[0], status, (path, body))
        self.assertEqual([a.api("DELETE", "/v1/copies/" + one)[0] for one in ("x", "1" * 16)], [400, 404])

    def test_a_move_outlasts_the_command_until_it_is_cancelled(self):
        a, b = self.cluster("a", "b")
        # The move waits for a replica that does not stop.
        self.apply(a, name="db", image="fake/stubborn", stop_grace_ms=600_000, restart="always",
                   mounts=[{"type": "volume", "source": "data", "target": "/data"}])
        until(lambda: row(a).get("used") and row(b).get("used"), "it runs", a, b)
        source, target = (a, b) if row(a)["node"] == "a" else (b, a)
        self.says(source, "volume mv data --timeout 2s", 5, "continues in the background")
        self.says(source, "volume ls", 0, f"moving to {target.name}")
        self.says(source, "volume rm -y data", 6, "being moved")
        self.assertIn("being moved", source.api("DELETE", "/v1/volumes/data.0")[1]["error"]["message"])
        self.says(target, "volume mv data", 6, "already moving")
        self.says(target, "volume mv data --cancel", 0, f"data.0 stays on {source.name}")
        self.shows(target, ["volume", "ls"], "it was cancelled")
        self.says(target, "volume mv -d data", 0, "data.0 is being moved")

    def test_a_move_waits_for_a_source_that_goes_down(self):
        a, b = self.cluster("a", "b")
        self.apply(a, name="db", image="fake/stubborn", stop_grace_ms=600_000, restart="always",
                   mounts=[{"type": "volume", "source": "data", "target": "/data"}])
        until(lambda: row(a).get("used") and row(b).get("used"), "it runs", a, b)
        source, target = (a, b) if row(a)["node"] == "a" else (b, a)
        with ThreadPoolExecutor() as pool:
            move = pool.submit(self.says, target, "volume mv data", 7, "continues when that node returns")
            until(lambda: row(target).get("move", {}).get("sealed"), "the replica is stopping", a, b)
            source.kill()
            move.result()
        self.says(target, "volume ls", 0, f"a move to {target.name} is pending")

    def test_a_volume_that_has_left_its_group_moves_alone(self):
        a, b = self.cluster("a", "b")
        self.start_on(a, "db", "data", "log", standby=STANDBY)
        self.has_standby(b)
        self.start_on(a, "db", "data", standby=STANDBY)
        self.start_on(a, "logger", "log")
        until(lambda: a.cli("volume", "mv", "log", "b").code == 0, "it has moved", a, b)
        self.assertEqual([row(a, one)["node"] for one in ("data.0", "log.0")], ["a", "b"])

    def test_a_node_that_returns_alone_accepts_all_its_intact_volumes(self):
        a, b = self.cluster("a", "b")
        for name, volumes in (("db", ["data", "log"]), ("files", ["photos"])):
            self.start_on(a, name, *volumes, standby={"copies": 1, "unwitnessed": True}, on_volume_node_loss="standby")
            self.has_standby(b, volumes[0] + ".0")
        self.says(a, "volume accept", 2, "either VOLUME or --isolated")
        self.says(a, "volume accept --isolated -y", 1, "no volume of this node")
        b.kill()
        a.kill()
        pathlib.Path(a.data, "state/fake-containers.json").unlink()  # as after a boot
        photos = file_of(a, "photos").parent
        shutil.copytree(photos.rename(pathlib.Path(self.root, "photos")), photos)
        a.start()
        until(lambda: row(a, "photos.0").get("condition") == "changed", "a has examined its volumes", a)
        self.says(a, "status", 0, "shoal volume accept --isolated")
        self.says(a, "volume accept --isolated", 2, "on a: data.0, log.0;")
        self.says(a, "volume accept --isolated -y")
        self.assertEqual([row(a, one)["condition"] for one in ("data.0", "log.0", "photos.0")],
                         ["sound", "sound", "changed"])

    def test_a_host_directory_stays_behind(self):
        a, b = self.cluster("a", "b")
        directory = pathlib.Path(self.root, "photos")
        text = f"services: {{db: {{image: example/db, restart: always, volumes: ['{directory}:/data']}}}}".encode()
        self.says(a, "up -y -p shop -", stdin=text)
        (directory / "rows").write_text("first")
        volume = a.api("GET", "/v1/volumes")[1][0]["volume"]
        self.says(a, f"volume mv {volume} b", 0, f"the host directory {directory} stays untouched on a")
        self.assertEqual(file_of(b, volume).read_text(), "first")
        self.says(a, "up -y -p shop -", stdin=text)
        self.assertEqual(self.healthy_on(a, "shop/db"), ["b"])
        left = self.has_standby(a, volume + ".0", "detached")
        self.says(a, f"volume rm {volume} --node a --kept --copy {left['id']}", 2, f"(detached, {directory},",
                  "host directories stay untouched")
        self.says(a, f"volume rm -y {volume} --node a --kept --copy {left['id']}")
        self.assertEqual((directory / "rows").read_text(), "first")

    def test_overlapping_host_directories_do_not_move(self):
        a, _ = self.cluster("a", "b")
        for name, path in (("outer", "d"), ("inner", "d/sub")):
            self.says(a, f"run --name {name} -v {self.root}/{path}:/data example/db")
        outer, inner = a.api("GET", "/v1/volumes")[1]
        for volume in (outer, inner):
            self.says(a, f"volume mv {volume['name']} b", 3, "overlap")

    def test_a_standby_is_listed_and_made_anew_and_its_failure_is_reported(self):
        a, b = self.with_standby()
        self.assertRegex(self.says(a, "volume ls", 0, "STANDBY BACKUP"), r"db\.0 b \d+m?s -")
        self.assertNotIn("volume", self.says(a, "status"))
        copy = self.has_standby(b)
        self.assertEqual(pathlib.Path(copy["path"], "rows").read_text(), "first")
        self.says(a, "volume rm -y data --node b --kept", 1, copy["id"])
        self.says(a, f"volume rm -y data --node b --kept --copy {copy['id']}")
        self.assertFalse(os.path.exists(copy["path"]))
        copy = self.has_standby(b)
        file_of(a).parent.rename(os.path.join(self.root, "away"))
        self.says(a, "volume sync data", 1, "the round to b has failed")
        self.says(a, "status", 0, "warning: volume data.0: the standby on b has failed")
        self.says(a, "volume mv data b", 1, "the volume stays on a")
        shutil.rmtree(copy["path"])
        self.says(a, "volume use data --node b --force -y", 6, "the copy cannot be used")
        b.kill()
        self.says(a, "volume sync data", 1, "the standby b is")
        self.says(a, "status", 0, "warning: volume data.0: the standby b is")

    def test_a_takeover_keeps_the_other_data_until_it_is_used_or_removed(self):
        self.without_stall_grace()
        a, b = self.with_standby()
        file_of(a).write_text("second")
        self.says(a, "volume use data --node b --force", 2, "lacks all later writes", "add -y")
        self.says(a, "volume use data --node b", 6, "--force")
        self.assertEqual(b.api("POST", "/v1/volumes/data.0/use", {"copy": self.has_standby(b)["id"]})[0], 409)
        a.signal(signal.SIGSTOP)
        until(lambda: b.standings()["a"] not in ("alive", "suspect"), "b misses a", b)
        self.says(b, "volume mv data", 7, "its node a is", "shoal volume use")
        self.says(b, "volume use data --node b -y --force", 0, "data.0 is now current on b")
        self.assertIn("b", self.healthy_on(b, "db"))
        self.assertEqual(file_of(b).read_text(), "first")
        a.signal(signal.SIGCONT)
        self.shows(b, ["status"], "warning: volume data.0: a keeps a copy that was once current there")
        self.has_standby(a)
        kept, = row(a)["kept"]
        self.says(a, "leave", 2, "stays on its disk: a kept copy of data.0")
        self.assertEqual(kept["origin"], "volume")
        self.says(b, "status", 0, f"--kept --copy {kept['id']}")
        self.says(b, "volume use data --node a -y --force", 2, "several copies", kept["id"])
        self.says(b, f"volume use data --node a -y --force --copy {kept['id']}")
        self.assertEqual(file_of(a).read_text(), "second")
        self.shows(a, ["volume", "ls"], "kept copy on")

        self.says(a, "rm -y db")
        until(lambda: a.cli("volume", "rm", "-y", "--purge", "data").code == 0, "the volume is removed", a)
        self.shows(a, ["volume", "ls"], "only copies are left")
        self.says(a, "volume rm -y data", 1, "--kept")
        self.assertEqual(a.api("PUT", "/v1/volumes/data.0", {"path": self.root + "/empty"})[0], 409)
        token = a.cli("access", "add", "ci", "--role", "deploy", "--project", "blog").out.strip()
        stranger = {"Authorization": "Bearer " + token}
        self.assertNotIn("data.0", str(a.api("GET", "/v1/status", headers=stranger)[1]["warnings"]))
        job = {"name": "blog/db", "image": "x", "mounts": [{"type": "volume", "source": "data", "target": "/data"}]}
        self.assertEqual(a.api("PUT", "/v1/jobs/blog/db", job, stranger)[0], 403)
        until(lambda: not any(row(one)["standbys"] or row(one)["tasks"] for one in (a, b)), "standbys end", a, b)
        self.says(a, "run --name again -v data:/data example/db", 3, "to start empty instead")
        self.says(a, "rm -y again")
        for copy in row(a)["kept"]:
            self.says(a, f"volume rm data --node {copy['node']} --kept", 2, "is lost")
            self.says(a, f"volume rm data --node {copy['node']} --kept -y", 0, "removed")
        until(lambda: not row(a), "nothing is left", a)

    def test_a_standby_takes_over_from_a_forgotten_node(self):
        a, b = self.cluster("a", "b")
        self.start_on(a, "db", "data", standby={"copies": 1, "every_ms": 5000}, on_volume_node_loss="standby")
        self.says(b, "volume sync data")
        self.has_standby(b)
        self.assertNotIn("will wait", self.says(a, "leave --abandon-volumes", 2))
        self.says(a, "leave --now --abandon-volumes", 2, "will wait")
        a.kill()
        self.shows(b, ["status"], "the standby on b does not take over: only the holder's agent is down")
        self.shows(b, ["status"], "warning: volume data.0: the standby on b is late")
        self.says(b, "explain db", 0, "no automatic takeover because", "shoal volume use data.0 --node b --force")
        copy = row(b)["standbys"][0]["id"]
        self.says(b, "status", 0, f"anyway: shoal volume use data.0 --node b --force --copy {copy}")
        self.says(b, "node forget -y a", 0, "volume data.0 continues from the copy on b, which is")
        until(lambda: self.healthy_on(b, "db") == ["b"], "it runs on b", b)
        self.assertEqual(file_of(b).read_text(), "first")
        self.shows(b, ["status"], "warning: volume data.0: a standby is missing")
        self.says(b, "volume sync data", 3, "has no standby")

    def test_a_drain_moves_volumes_with_a_standby_and_the_others_on_request(self):
        a, b = self.with_standby()
        self.start_on(a, "files", "files")
        self.start_on(a, "bound", "bound", constraints=["node.name == a"])
        self.says(b, "node drain a", 0, "files.0 stays", "shoal node drain a --volumes")
        self.assertEqual([row(b, one)["node"] for one in ("data.0", "files.0")], ["b", "a"])
        self.says(b, "node drain a --volumes", 3, "moved files.0 from a to b", "bound.0 has no place")
        self.assertNotIn("--deadline", self.says(b, "node drain a --deadline 0", 3, "bound.0 has no place"))
        self.says(b, "node uncordon a")
        self.says(a, "node drain b --volumes", 0, "b is drained")
        for volume, job in (("data", "db"), ("files", "files")):
            self.assertEqual((file_of(a, volume).read_text(), self.healthy_on(a, job)), ("first", ["a"]))

    def test_the_directory_of_an_earlier_identity_is_not_removed_as_stale(self):
        a, b = self.cluster("a", "b")
        self.start_on(b, "db", "data")
        b.kill()
        volumes = pathlib.Path(b.data, "volumes").rename(os.path.join(self.root, "volumes"))
        shutil.rmtree(b.data)
        self.all_see([a], b, "agent-down")
        b.name = "reinstalled"
        b.start()
        volumes.rename(os.path.join(b.data, "volumes"))
        self.says(b, f"join {a.address} --token-file -", stdin=self.token_of(a).encode())
        self.shows(b, ["volume", "ls"], "may be the holder's own directory")
        self.says(b, "volume rm -y data.0 --node reinstalled", 6, "earlier identity", "shoal node forget b")
        self.assertEqual(file_of(b).read_text(), "first")


if __name__ == "__main__":
    main()
