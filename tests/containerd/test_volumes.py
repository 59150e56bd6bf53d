"""What containers really have mounted: volumes that outlive them, files handed to them, memory, folders
of the host; and what is in a volume at first."""
import json
import os
import subprocess

from containerd_process import Containerd
from data_files import clear_files_with
from harness import BRIEF_WATCH, ProcessTest, main, until

IMAGE = os.environ["SHOAL_TEST_IMAGE"]
# Adds a line to the volume and says all there are; then stays.
COUNTS = 'sh -c "echo start >>/data/starts; cat /data/starts; exec sleep 1000"'
SHOP = """
name: shop
services:
  db:
    image: test/busybox:1
    restart: always
    stop_grace_period: 1s
    command: COMMAND
    deploy: {update_config: {monitor: 500ms, delay: 500ms}}
    environment: {VERSION: "1"}
    volumes: ["data:/data"]
volumes: {data: }
"""
REPORT = "{name: shop, jobs: {report: {image: 'test/keeping:1', command: 'true', triggers: {manual: true}}}}"
FILES = """
name: files
services:
  web:
    image: test/fish
    restart: always
    stop_grace_period: 1s
    command: sh -c 'cat /etc/app.conf /run/secrets/key /extra; ls -ln /etc/app.conf; \
grep -E "key|memory|etc" /proc/mounts; /start; touch /etc/app.conf && echo WRITTEN; exec sleep 1000'
    configs: [{source: app, target: /etc/app.conf, uid: "1234", mode: 0440}]
    secrets: [key]
    volumes: ["./extra:/extra:ro", "./start:/start:ro"]
    tmpfs: ["/memory:size=1m,mode=700"]
configs: {app: {content: "of the config\\n"}}
secrets: {key: {file: ./key}}
"""


class Volumes(ProcessTest):
    cli_environment = BRIEF_WATCH

    def setUp(self):
        super().setUp()
        self.containerd = Containerd()
        self.addCleanup(self.containerd.remove)
        self.containerd.start()
        self.bindable = os.path.join(self.root, "bindable")
        os.makedirs(self.bindable)
        self.agent = self.node("a", flags=[*self.containerd.flags(), "--network", "host",
                                           "--allow-bind", self.bindable])
        self.agent.start()
        self.assertEqual(self.agent.cli("init").code, 0)
        loaded = self.agent.cli("image", "load", IMAGE)
        self.assertEqual(loaded.code, 0, loaded)

    def tearDown(self):
        self.agent.kill()
        subprocess.run(["umount", "-q", "-l", os.path.join(self.agent.dir, "files")], check=False,
                       stderr=subprocess.DEVNULL)
        super().tearDown()

    def up(self, text, **files):
        for name, content in files.items():
            with open(os.path.join(self.root, name), "w", encoding="utf-8") as file:
                file.write(content)
        path = os.path.join(self.root, "compose.yaml")
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        ran = self.agent.cli("up", "-y", path, timeout=120)
        self.assertEqual(ran.code, 0, ran)
        return ran

    def says(self, job, what):
        until(lambda: what in self.agent.cli("logs", job, "-q").out, f"{job} says {what!r}", self.agent)

    def test_data_survives_the_container_its_replacement_and_the_project(self):
        self.up(SHOP.replace("COMMAND", COUNTS))
        (first,) = self.containerd.pids().values()
        os.kill(first, 9)
        self.says("shop/db", "start\nstart\n")  # Another one runs, and has added its line.
        self.up(SHOP.replace("COMMAND", COUNTS).replace('"1"', '"2"'))
        self.assertEqual(self.agent.cli("down", "-y", "-p", "shop").code, 0)
        until(lambda: self.containerd.ctr("containers", "list", "-q").split() == [], "nothing runs", self.agent)
        self.up(SHOP.replace("COMMAND", COUNTS))
        volume = os.path.join(self.agent.data, "volumes", os.listdir(os.path.join(self.agent.data, "volumes"))[0],
                              "shop_data", "0")
        self.assertEqual(os.stat(volume).st_mode & 0o777, 0o755)
        with open(os.path.join(volume, "starts"), encoding="utf-8") as file:
            self.assertEqual(file.read(), "start\n" * 4)

    def test_a_volume_begins_with_what_the_image_has_there(self):
        self.up(SHOP.replace("COMMAND", 'sh -c "cat /etc/group; exec sleep 1000"').replace("data:/data", "data:/etc"))
        self.says("shop/db", "shoal:x:4321:fish")

    def volumes(self):
        return json.loads(self.agent.cli("volume", "ls", "-o", "json").out)

    def folders(self):
        (cluster,) = os.listdir(os.path.join(self.agent.data, "volumes"))
        return os.listdir(os.path.join(self.agent.data, "volumes", cluster))

    def test_what_the_image_wants_kept_is_kept_until_the_job_goes(self):
        text = SHOP.replace("COMMAND", COUNTS).replace("test/busybox:1", "test/keeping:1")
        text = text.replace('    volumes: ["data:/data"]\n', "")
        self.assertNotIn("warning", self.up(text).err)
        (first,) = self.containerd.pids().values()
        os.kill(first, 9)
        self.says("shop/db", "start\nstart\n")
        self.up(text.replace('"1"', '"2"'))
        self.says("shop/db", "start\n" * 3)
        self.agent.kill()
        self.agent.start()
        until(lambda: len(self.healthy_on(self.agent, "shop%2Fdb")) == 1, "it is adopted", self.agent)
        (volume,) = self.volumes()
        self.assertEqual((volume["job"], volume["slots"], volume["used"]), ("shop/db", ["shop/db.0"], True), volume)
        self.assertIn("anonymous volume of the image", self.agent.cli("volume", "ls").out)
        self.assertEqual(self.folders(), [volume["volume"]])
        path = os.path.join(self.root, "compose.yaml")
        self.assertIn(f"project shop is up to date with {path}", self.agent.cli("up", "-y", "-d", path).out)
        self.assertEqual(self.agent.cli("down", "-y", "-p", "shop").code, 0)
        until(lambda: self.volumes() == [], "its volume is gone", self.agent)
        until(lambda: [name for name in self.folders() if not name.startswith(".")] == [], "and its folder", self.agent)

    def test_status_ignores_a_stale_anonymous_volume_of_a_manual_job(self):
        containerd = Containerd()
        self.addCleanup(containerd.remove)
        containerd.start()
        other = self.node("b", flags=[*containerd.flags(), "--network", "host"]).start()
        token = self.token_of(self.agent).encode()
        self.assertEqual(other.cli("join", self.agent.address, "--token-file", "-", stdin=token).code, 0)
        self.assertEqual(self.agent.cli("node", "cordon", "a").code, 0)
        self.up(REPORT)
        self.assertEqual(self.agent.cli("job", "run", "shop/report").code, 0)
        other.kill()
        self.all_see([self.agent], other, "agent-down")
        self.assertNotIn("node forget", self.agent.cli("status").out)
        for words in ("node forget -y b", "node uncordon a", "job run shop/report"):
            self.assertEqual(self.agent.cli(*words.split()).code, 0, words)
        self.readmit(other.start(), self.agent)
        self.all_see([self.agent], other, "alive")
        self.shows(self.agent, ["volume", "ls"], "stale")
        self.assertNotIn("stale", self.agent.cli("status").out)

    def test_a_manual_job_is_restored_without_its_anonymous_volume(self):
        self.up(REPORT)
        self.up(SHOP.replace("COMMAND", "sleep 1000").replace("name: shop", "name: saved"))
        for words in ("job run shop/report", f"backup init {self.root}/backups", "backup now saved_data",
                      "down -y -v -p shop", "backup restore -y --job shop", "job run shop/report"):
            ran = self.agent.cli(*words.split(), timeout=120)
            self.assertEqual(ran.code, 0, ran)

    def test_only_the_removal_of_its_owner_deletes_an_anonymous_volume(self):
        text = SHOP.replace("COMMAND", COUNTS).replace("test/busybox:1", "test/keeping:1")
        self.up(text.replace('    volumes: ["data:/data"]\n', ""))
        self.says("shop/db", "start\n")
        (volume,) = self.volumes()
        for words in (["stop", "shop"],
                      ["run", "-d", "--name", "look", "--init", "-v", volume["volume"] + ":/x:ro", "test/busybox:1",
                       "sleep", "600"],
                      ["rm", "-y", "look"]):
            ran = self.agent.cli(*words)
            self.assertEqual(ran.code, 0, ran)
        until(lambda: not self.agent.api("GET", "/v1/slots?ending=1")[1], "the other job has ended", self.agent)
        self.up(SHOP.replace("COMMAND", "sleep 600").replace("name: shop", "name: guest")
                .replace("{data: }", "{data: {name: %s}}" % volume["volume"]))
        down = self.agent.cli("down", "-y", "-v", "-p", "guest")
        self.assertEqual(down.code, 6, down)
        self.assertIn("it belongs to job 'shop/db'", " ".join(down.err.split()))
        self.assertEqual(self.agent.cli("start", "shop").code, 0)
        self.assertEqual(self.agent.cli("exec", "shop/db", "cat", "/data/starts").out, "start\n" * 2)

    def test_a_used_volume_whose_directory_is_missing_is_not_created_again(self):
        self.up(SHOP.replace("COMMAND", COUNTS))
        self.says("shop/db", "start\n")
        disk = os.path.join(self.agent.data, "volumes")
        os.rename(disk, disk + ".away")
        (container,) = self.containerd.pids().values()
        os.kill(container, 9)
        self.shows(self.agent, ["ps", "shop/db"], "waits for volume shop_data.0")
        self.assertFalse(os.path.exists(disk))
        os.rename(disk + ".away", disk)
        self.says("shop/db", "start\n" * 2)

    def test_a_new_volume_belongs_to_who_is_to_write_in_it(self):
        notes = "sh -c 'touch /srv/notes/log && ls -ln /srv && ls -ldn /run/fish; exec sleep 1000'"
        text = SHOP.replace("COMMAND", notes + '\n    user: "1234:77"').replace("data:/data", "data:/srv/notes")
        self.up(text)
        self.says("shop/db", "1234     77")
        # As the image has it, where it has one: this one is fish's.
        self.up(text.replace("data:/srv/notes", "other:/run/fish").replace("{data: }", "{other: }")
                .replace("touch /srv/notes/log && ls -ln /srv", "touch /run/fish/log").replace('"1234:77"', "fish"))
        self.says("shop/db", "1234     1234")

    def test_files_and_memory_are_where_they_should_be_and_as_they_should_be(self):
        with open(os.path.join(self.root, "start"), "w", encoding="utf-8") as file:
            os.chmod(file.fileno(), 0o755)
        self.up(FILES, key="of the secret\n", extra="of this folder\n", start="#!/bin/sh\necho a script runs\n")
        for what in ("a script runs", "of the config", "of the secret", "of this folder", "-r--r-----", "1234",
                     "tmpfs /memory tmpfs", "size=1024k"):
            self.says("files/web", what)
        self.assertNotIn("WRITTEN", self.agent.cli("logs", "files/web", "-q").out)
        # The container has printed the secret, so its log is the only file that contains it.
        self.assertEqual({path.split("/")[0] for path in clear_files_with(self.agent.data, b"of the secret")}, {"logs"})
        self.assertEqual(self.agent.cli("down", "-y", "-p", "files").code, 0)
        until(lambda: os.listdir(os.path.join(self.agent.dir, "files")) == [], "no file is left", self.agent)

    def test_a_folder_beside_the_file_is_made_written_to_and_never_removed(self):
        text = SHOP.replace("COMMAND", COUNTS).replace("data:/data", "./own/db:/data")
        own = os.path.join(self.root, "own/db")
        self.assertIn(f"{own} on this node -> /data", self.up(text).err)
        self.assertIn(f"host directory {own}", self.agent.cli("volume", "ls").out)
        self.assertEqual(self.agent.cli("down", "-y", "-v", "-p", "shop").code, 0)
        self.up(text)
        with open(os.path.join(own, "starts"), encoding="utf-8") as file:
            self.assertEqual(file.read(), "start\n" * 2)
        self.assertEqual(self.agent.cli("down", "-y", "-p", "shop").code, 0)
        self.assertIn("stays on disk, and replicas are no longer pinned",
                      self.agent.cli("volume", "rm", "shop.own-db.0").err)
        self.assertEqual(self.agent.cli("volume", "rm", "-y", "shop.own-db.0").code, 0)
        self.assertEqual(os.listdir(own), ["starts"])

    def test_a_folder_that_its_user_finds_empty_is_its_own(self):
        notes = "sh -c 'touch /srv/notes/log && ls -ln /srv; exec sleep 1000'"
        text = SHOP.replace("COMMAND", notes + '\n    user: "1234:77"')
        self.up(text.replace("data:/data", "./notes:/srv/notes"))
        self.says("shop/db", "1234     77")

    def test_a_folder_of_the_host_is_mounted_where_its_agent_allows_it(self):
        inside = os.path.join(self.bindable, "inside")
        os.makedirs(inside)
        text = SHOP.replace("COMMAND", COUNTS).replace("data:/data", inside + ":/data")
        self.up(text)
        with open(os.path.join(inside, "starts"), encoding="utf-8") as file:
            self.assertEqual(file.read(), "start\n")
        bad = {"name": "bad/db", "image": "test/busybox:1",
               "mounts": [{"type": "bind", "source": "/etc", "target": "/data"}]}
        self.agent.cli("job", "apply", "-", stdin=json.dumps(bad).encode())
        until(lambda: "does not allow containers to mount /etc"
              in " ".join(self.agent.cli("explain", "bad/db").out.split()),
              "explain says why not", self.agent)
        missing = os.path.join(self.bindable, "missing")
        self.agent.cli("up", "-y", "-d", "-", stdin=text.replace(inside, missing).replace("shop", "none").encode())
        until(lambda: f"this node has no {missing}" in
              " ".join(self.agent.cli("ps", "none/db", "-o", "json").out.split()),
              "ps says what is missing", self.agent)


if __name__ == "__main__":
    main()
