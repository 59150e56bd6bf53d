"""Scratch volumes, subpaths and fs_group in real containers."""
import json
import os
import pathlib

import make_image
from harness import main, until
from one_node import OneNode

IMAGE = "test/busybox:1"
STAT = "busybox stat -c '%a %g'"
POD = """
apiVersion: v1
kind: Pod
metadata: {name: cache}
spec:
  terminationGracePeriodSeconds: 0
  containers:
    - name: cache
      image: test/cache:1
      command: [sleep, "%d"]
      securityContext: {readOnlyRootFilesystem: true}
"""


class Scratch(OneNode):
    def output(self, flags, script):
        ran = self.agent.cli("run", "--rm", *flags, IMAGE, "sh", "-ec", script, timeout=120)
        self.assertEqual(ran.code, 0, ran)
        return ran.out.splitlines()

    def directories(self):
        return os.listdir(os.path.join(self.agent.data, "scratch"))

    def start_web(self):
        self.apply(self.agent, name="web", image=IMAGE, stop_grace_ms=0, process={"user": "fish"},
                   command=["sh", "-c", "echo start >>/run/log; echo start >>/memory/log; exec sleep 1000"],
                   mounts=[{"type": "scratch", "source": "disk", "target": "/run"},
                           {"type": "scratch", "source": "memory", "target": "/memory", "in_memory": True,
                            "size": 1 << 20}])

    def web_prints(self, script, lines):
        until(lambda: self.agent.cli("exec", "web", "sh", "-c", script).out.splitlines() == lines,
              f"{script} prints {lines}", self.agent)

    def test_a_volume_of_the_image_is_scratch_space_only_in_a_new_job_of_a_manifest(self):
        def shoal(*words, text=""):
            ran = self.agent.cli(*words, stdin=text.encode(), timeout=120)
            self.assertEqual(ran.code, 0, ran)
            return ran.out

        def up(project, seconds):
            return shoal("up", "-y", "-p", project, "-f", "-", text=POD % seconds)

        layers = [make_image.layer(make_image.programs), make_image.layer(make_image.files)]
        archive = os.path.join(self.root, "cache.tar")
        make_image.oci(archive, [("test/cache:1", make_image.config(layers, "fish", Volumes={"/run": {}}))], layers)
        shoal("image", "load", archive)
        for seconds in (1000, 2000):
            up("new", seconds)
            shoal("exec", "new/cache", "mkdir", "/run/fish/rows")
            self.assertIn("is up to date", up("new", seconds))
        self.assertEqual(shoal("volume", "ls", "-q"), "")

        job, = json.loads(shoal("config", "-o", "json", "-p", "old", "-f", "-", text=POD % 1000))["jobs"].values()
        labels = {name: value for name, value in job["labels"].items() if name != "shoal.image-volumes"}
        shoal("job", "apply", "-", text=json.dumps({**job, "labels": labels}))
        until(lambda: self.agent.cli("exec", "old/cache", "mkdir", "/run/fish/rows").code == 0, "it runs", self.agent)
        up("old", 1000)
        self.assertEqual(self.job(self.agent, "old%2Fcache")["labels"], labels)
        up("old", 2000)
        shoal("job", "apply", "-", text=json.dumps(job))
        up("old", 1000)
        self.assertEqual(shoal("exec", "old/cache", "ls", "/run/fish"), "rows\n")

    def test_a_volume_of_the_image_does_not_tie_a_hook_to_a_node(self):
        layers = [make_image.layer(make_image.programs), make_image.layer(make_image.files)]
        archive = os.path.join(self.root, "tool.tar")
        make_image.oci(archive, [("test/tool:1", make_image.config(layers, "fish", Volumes={"/run": {}}))], layers)
        self.assertEqual(self.agent.cli("image", "load", archive).code, 0)
        hook = {"image": "test/tool:1", "command": ["mkdir", "/run/fish/rows"]}
        project = {"services": {"web": {"image": IMAGE, "command": ["sleep", "1000"], "stop_grace_period": "0s",
                                        "pre_start": [hook]}}}
        for text in ("", "is up to date"):
            ran = self.agent.cli("up", "-y", "-p", "shop", "-f", "-", stdin=json.dumps(project).encode(), timeout=120)
            self.assertEqual(ran.code, 0, ran)
            self.assertIn(text, ran.out)
        self.assertEqual(self.agent.cli("volume", "ls", "-q").out, "")

    def test_a_scratch_volume_lasts_as_long_as_its_replica(self):
        self.start_web()
        self.web_prints(f"ls /run; {STAT} /run /memory; grep -c 'memory tmpfs.*size=1024k' /proc/mounts",
                        ["log", "777 0", "777 0", "1"])
        self.shows(self.agent, ["inspect", "web"], "scratch memory at /memory, in memory")
        (own,) = self.directories()

        self.agent.kill()
        os.makedirs(os.path.join(self.agent.data, "scratch", "crashed@0@1", "data"))
        self.agent.start()
        until(lambda: self.directories() == [own], "what a crash left is deleted", self.agent)
        (pid,) = self.containerd.pids().values()
        os.kill(pid, 9)
        self.web_prints("cat /run/log /memory/log", ["start"] * 4)

        self.assertEqual(self.agent.cli("rm", "-y", "web").code, 0)
        until(lambda: not self.directories(), "the volumes are deleted", self.agent)
        self.start_web()
        self.web_prints("cat /run/log /memory/log", ["start"] * 2)
        self.assertEqual(self.agent.cli("rm", "-y", "web").code, 0)
        until(lambda: not self.directories(), "the volumes are deleted", self.agent)

    def test_a_subpath_stays_inside_its_volume_and_fs_group_follows_no_link(self):
        outside = pathlib.Path(self.root, "outside")
        outside.mkdir()
        (outside / "file").write_text("host", encoding="ascii")
        before = [(one.stat().st_mode, one.stat().st_gid) for one in (outside, outside / "file")]
        self.output(["-v", "data:/d"],
                    "cd /d; mkdir -m 700 sub; echo text >sub/file; chmod 600 sub/file; busybox ln -s sub inside;"
                    f"busybox ln -s {outside} absolute; busybox ln -s {outside}/file file;"
                    f"busybox ln -s ../../../../../outside relative")

        mounts = ["src=data,dst=/file,volume-subpath=inside/file", "src=data,dst=/new,volume-subpath=a/b",
                  "src=data,dst=/d", "type=scratch,src=s,dst=/part,subpath=x", "type=scratch,src=s,dst=/whole",
                  f"type=bind,src={outside},dst=/host,subpath=file"]
        flags = ["-u", "fish", "--fs-group", "77", *[word for one in mounts for word in ("--mount", one)]]
        self.assertEqual(
            self.output(flags, "echo more >>/file; cat /d/sub/file; touch /new/n /part/p; ls /d/a/b; ls /whole/x;"
                               f"{STAT} /d /d/sub /file /new /whole; cat /host"),
            ["text", "more", "n", "p", "2775 77", "2770 77", "660 77", "2775 77", "2777 77", "host"])

        for subpath in ("absolute/new", "relative/new", "file"):
            ran = self.agent.cli("run", "--rm", "--mount", f"src=data,dst=/d,volume-subpath={subpath}", IMAGE, "true")
            self.assertIn(f"the subpath {subpath} has a symbolic link", " ".join(ran.err.split()), ran)
        self.assertEqual(os.listdir(outside), ["file"])
        self.assertEqual([(one.stat().st_mode, one.stat().st_gid) for one in (outside, outside / "file")], before)
        until(lambda: not os.listdir(os.path.join(self.agent.dir, "pins")), "nothing stays mounted", self.agent)

    def test_fs_group_can_read_the_files_and_the_address_is_the_nodes(self):
        self.apply(self.agent, name="web", image=IMAGE, command=["sleep", "1000"], templates=True,
                   environment={"A": "{{.Replica.Address}}"}, process={"user": "fish", "fs_group": 77},
                   files=[{"target": "/key", "content": "secret\n", "mode": "0400"}])
        self.web_prints(f"cat /key; {STAT} /key; echo $A", ["secret", "440 77", "127.0.0.1"])


if __name__ == "__main__":
    main()
