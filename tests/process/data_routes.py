"""The examples of test_routes.py for the routes of volumes, imports and backups."""
import os
import time

from copy_fixtures import volume_root
from mock_docker import CONTAINERS, MockDocker, container


class DataRouteExamples:
    def docker_check(self):
        docker = MockDocker(self)
        docker.answers[CONTAINERS] = [container("old", self.root)]
        node = self.node("beside").start(env=docker.environment)
        self.ask(node, "POST /v1/docker/check", body={"paths": [self.root]})
        self.ask(node, "POST /v1/init", body={})
        self.settles(node, "GET /v1/status", lambda status: status["settled"])
        labels = {"com.docker.compose.project": "shop", "com.docker.compose.service": "db"}
        docker.answers.update({
            CONTAINERS: [container("old", "", "exited", labels, Name="data", Destination="/data")],
            "/containers/old/json": {"Image": "i"}, "/images/i/json": {}, "/volumes/data": {"Driver": "local"},
            "/volumes": {"Volumes": [{"Name": "data", "Mountpoint": str(docker.dir)}]}})
        job = {"name": "shop/db", "image": "x",
               "mounts": [{"type": "volume", "source": "data", "target": "/data"}]}
        for source in ({"name": "shop", "jobs": [job], "directories": {}, "release": "1" * 32},
                       {"name": "data.0", "path": str(docker.dir)}):
            step = self.ask(node, "POST /v1/imports", body={"step": "plan", **source})
            self.settles(node, "GET /v1/imports/{id}", lambda state: "result" in state, name=step["id"])

    def volume_copies(self):
        nodes = self.cluster("v", "w")
        self.apply(nodes[0], name="db", image="fake/stubborn", stop_grace_ms=600_000, standby={"copies": 1},
                   mounts=[{"type": "volume", "source": "rows", "target": "/rows"}])

        def ready_copy(node):
            self.settles(node, "GET /v1/volumes",
                         lambda volumes: any(copy["usable"] for one in volumes for copy in one["standbys"]))
            return self.ask(node, "GET /v1/volumes")[0]["standbys"][0]
        holder, standby = nodes if ready_copy(nodes[0])["node"] == "w" else reversed(nodes)
        self.ask(standby, "DELETE /v1/copies/{id}", ready_copy(standby)["id"])
        for verb in ("accept", "sync", "move"):
            self.ask(holder, f"POST /v1/volumes/{{name}}/{verb}", "rows.0", body={})
        self.settles(holder, "GET /v1/volumes", lambda volumes: "sealed" in volumes[0].get("move", {}))
        self.ask(holder, "POST /v1/volumes/{name}/cancel-move", "rows.0", body={})
        self.settles(holder, "GET /v1/volumes", lambda volumes: "cause" in volumes[0].get("move", {}))
        use = {"copy": ready_copy(standby)["id"], "force": True}
        self.ask(standby, "POST /v1/volumes/{name}/use", "rows.0", body=use)

    def originals(self):
        home, away = self.cluster("home", "away")
        path = os.path.join(self.root, "site")
        self.assertEqual(home.cli("run", "-v", f"{path}:/site", "--restart", "always", "x").code, 0)
        name = self.ask(home, "GET /v1/volumes")[0]["name"]
        self.assertEqual(home.cli("volume", "mv", name, "away").code, 0)
        os.mkdir(os.path.join(path, "new"))
        self.ask(home, "GET /v1/originals/{name}", name)
        patch = {"patch": self.ask(home, "POST /v1/originals/{name}/export", name, body={"piece": 0})["patch"]}
        outline = self.ask(home, "POST /v1/originals/{name}/export", name, body={"check": True})["patch"]
        self.ask(away, "POST /v1/volumes/{name}/patch", name, body={"patch": outline, "check": True})
        self.ask(away, "POST /v1/volumes/{name}/patch", name, body={**patch, "force": True})
        self.ask(home, "POST /v1/originals/{name}/dismiss", name, body={**patch, "forget": True})
        home.kill()
        away.kill()

    def deleted_volumes(self):
        node, = self.cluster("trash")
        self.apply(node, name="db", image="x", mounts=[{"type": "volume", "source": "rows", "target": "/rows"}])
        self.settles(node, "GET /v1/jobs/{name}", lambda job: job["healthy"], name="db")
        self.ask(node, "POST /v1/slots/{name}/empty", "db.0", body={"dry_run": True})
        self.ask(node, "POST /v1/slots/{name}/restart", "db.0", body={"epoch": 1})
        node.kill()
        (volume_root(node) / f".trash/old.0@{int(time.time() * 1000)}/rows").mkdir(parents=True)
        self.settles(node.start(), "GET /v1/deleted-volumes", len)
        self.ask(node, "POST /v1/volumes/{name}/restore", "old.0", body={"as": "new.0"})
        node.kill()

    def backups(self):
        node, = self.cluster("saved")
        self.apply(node, name="db", image="x", backup={"enabled": True},
                   mounts=[{"type": "volume", "source": "rows", "target": "/rows"}])
        self.settles(node, "GET /v1/jobs/{name}", lambda job: job["healthy"], name="db")
        target = {"target": {"url": os.path.join(self.root, "target"), "password": "of the test"}}
        for action, body in (("init", target), ("enable", {}), ("now", {}), ("list", {"state": True})):
            task = self.ask(node, f"POST /v1/backup/{action}", body=body)
            self.settles(node, "GET /v1/backup/tasks/{id}", lambda state: "result" in state, name=task["id"])
        self.settles(node, "GET /v1/volumes", lambda volumes: "tried_age_s" in volumes[0].get("backup", {}))
        self.assertTrue(self.ask(node, "GET /v1/backup")["configured"])
        for action in ("list", "try", "restore"):
            self.ask(node, f"POST /v1/backup/{action}", body={"volume": "rows"})
        self.ask(node, "POST /v1/backup/restore-all", body=target)
        node.kill()
