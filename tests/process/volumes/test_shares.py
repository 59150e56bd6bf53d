"""NFS and CIFS volumes on real agents with the fake runtime, which mounts nothing."""
import json
import subprocess

from harness import ProcessTest, main, until

FILE = """
name: shop
services:
  web: {image: example/web, restart: always, volumes: ["media:/media"]}
volumes:
  media:
    driver_opts: {type: cifs, device: //nas.invalid/media, o: "username=ann,password=sesame1"}
"""
SHARE = {"type": "share", "target": "/data", "fs_type": "nfs", "device": "nas.invalid:/x"}


class Shares(ProcessTest):
    def output(self, node, *words, text="", code=0):
        ran = node.cli(*words, stdin=text.encode())
        self.assertEqual(ran.code, code, ran)
        self.assertNotIn("sesame", ran.out + ran.err)
        return ran.out + ran.err

    def test_a_password_takes_effect_and_is_never_printed(self):
        a, = self.cluster("a")
        plan = self.output(a, "up", "-y", "-", text=FILE)
        for text in ("shop_media is //nas.invalid/media (cifs)", "order: stop-first", "on_partition: keep"):
            self.assertIn(text, plan)
        self.assertEqual(a.api("GET", "/v1/volumes"), (200, []))
        self.assertIn("keep web", self.output(a, "up", "--dry-run", "-", text=FILE))
        changed = FILE.replace("sesame1", "sesame2")
        self.assertIn("mounts.password: changed (secret)", self.output(a, "up", "-y", "-", text=changed))
        self.assertIn("mounts.password", self.output(a, "diff", "shop", "--show-values"))
        for shape in ((), ("-o", "json")):
            self.assertIn("bob", self.output(a, "up", "--dry-run", "--show-values", *shape, "-",
                                             text=FILE.replace("ann", "bob")))
            self.assertIn("//nas.invalid/media", self.output(a, "inspect", "shop/web", *shape))
        self.output(a, "up", "-y", "-o", "json", "-", text=FILE.replace("ann", "bob"))
        for words in (("history", "shop"), ("diff", "shop", "--show-values"), ("events",), ("explain", "shop/web"),
                      ("rollback", "-y", "shop")):
            self.output(a, *words, "-o", "json")
        self.assertIn("comma", self.output(a, "up", "-y", "-", text=FILE.replace("sesame1", "a,sesame"), code=1))
        self.assertIn("commas", self.output(a, "up", "-y", "-", text=FILE.replace("ann,", "ann;"), code=1))
        self.assertNotIn("sesame", a.read_log())

    def test_the_defaults_apply_only_to_writers_that_do_not_choose(self):
        a, = self.cluster("a")
        own = FILE.replace("restart:", "x-shoal: {on_partition: replace}, "
                                       "deploy: {update_config: {order: start-first}}, restart:")
        plan = self.output(a, "up", "--dry-run", "-", text=own)
        self.assertIn("order: start-first", plan)
        self.assertIn("on_partition: replace", plan)
        for job, policy in (({"mounts": [SHARE]}, "keep"), ({"mounts": [{**SHARE, "options": "ro"}]}, "replace"),
                            ({"mounts": [SHARE], "on_partition": "replace"}, "replace")):
            self.apply(a, name="files", image="example/web", **job)
            self.assertEqual(self.job(a, "files")["on_partition"], policy)
        _, refusal = a.api("PUT", "/v1/jobs/files",
                           {"name": "files", "image": "example/next", "mounts": [SHARE], "hold": {"canary": 1}})
        self.assertIn("requires 'order: start-first'", json.dumps(refusal))

    def test_a_service_that_ignored_the_options_keeps_its_local_volume(self):
        a, = self.cluster("a")
        self.output(a, "up", "-y", "-", text=FILE.split("    driver_opts")[0])
        for path in ("volumes.media.driver_opts", "volumes.*.driver_opts", "volumes"):
            self.assertIn("keep web", self.output(a, "up", "--dry-run", "--allow-ignored", path, "-", text=FILE))

    def test_a_wrong_option_is_to_be_corrected_and_not_ignored(self):
        a, = self.cluster("a")
        for wrong in (FILE.replace("username", "usernam"), FILE.replace("cifs", "cfis")):
            for command in ("up", "config"):
                said = a.cli(command, "-", stdin=wrong.encode()).err
                self.assertIn("correct volumes.media.driver_opts in the file", said)
                self.assertNotIn("--allow-ignored", said)
            self.assertIn("the volume is a local directory instead",
                          self.output(a, "up", "-y", "-d", "--allow-ignored", "volumes.media.driver_opts", "-",
                                      text=wrong.replace("shop", "old")).replace("\n", " "))
            self.assertEqual(self.job(a, "old/web")["mounts"][0]["type"], "volume")
            self.output(a, "down", "-y", "-p", "old")
        said = self.output(a, "up", "-", text=wrong.replace("restart:", "uts: host, restart:"), code=1)
        self.assertIn("--allow-ignored services.web.uts", said)
        self.assertNotIn("--allow-ignored volumes", said)

    def test_smb3_and_the_options_of_fstab_are_accepted(self):
        a, = self.cluster("a")
        text = FILE.replace("cifs", "smb3").replace("ann,", "ann,nofail,x-systemd.automount,")
        self.assertIn("//nas.invalid/media (smb3)", self.output(a, "up", "-y", "-d", "-", text=text))
        self.assertIn("keep web", self.output(a, "up", "--dry-run", "-", text=text))

    def test_the_plan_says_that_a_share_is_not_copied(self):
        a, = self.cluster("a")
        note = "a share gets no standby or backup"
        self.assertNotIn(note, self.output(a, "up", "--dry-run", "-", text=FILE))
        for key in ("standby", "backup"):
            self.assertIn(note, self.output(a, "up", "--dry-run", "-", text=f"{FILE}x-shoal: {{{key}: true}}"))
        self.assertIn(note, self.output(a, "run", "-d", "--backup", "-v", "own:/own", "--mount",
                                        "dst=/m,volume-opt=type=nfs,volume-opt=device=nas.invalid:/x", "example/web"))

    def test_run_takes_dockers_spelling(self):
        a, = self.cluster("a")
        share = ('type=volume,src=media,dst=/media,volume-driver=local,volume-nocopy,volume-opt=type=cifs,'
                 'volume-opt=device=//nas.invalid/media,"volume-opt=o=username=ann,password=sesame"')
        self.output(a, "run", "-d", "--name", "web", "-o", "json", "-v", "own:/own", "--mount", share,
                    "--mount", "type=tmpfs,target=/t,tmpfs-size=1m,tmpfs-mode=700,ro", "example/web")
        own, media, memory = self.job(a, "web")["mounts"]
        self.assertEqual((own["type"], media["type"], media["copy"], media["options"]),
                         ("volume", "share", False, "username=ann,password=********"))
        self.assertEqual((memory["size"], memory["mode"], memory["read_only"]), (1 << 20, "0700", True))
        for wrong in (share.replace('"', ""), share[:-1], share.replace("local", "other"), share + ",type=bind"):
            self.assertIn("--mount", self.output(a, "run", "--mount", wrong, "example/web", code=2))

    def test_a_share_needs_the_socket_or_an_allowed_server(self):
        a, b = self.joined(self.node("a", flags=["--strict-permits"]), self.node("b"))
        b.terminate()
        b.start("--allow-mount", "Open.invalid")
        until(lambda: ["open.invalid"] in [node["share_servers"] for node in a.api("GET", "/v1/nodes")[1]],
              "a knows what b allows", a, b)
        token = {"Authorization": "Bearer " + a.cli("access", "add", "ops", "--role", "admin", "-q").out.strip()}

        def put(name, headers=None, image="example/web", **share):
            job = {"name": name, "image": image, "replicas": 2, "mounts": [{**SHARE, **share}]}
            self.assertIn(a.api("PUT", f"/v1/jobs/{name}", job, headers)[0], (200, 201))

        put("local")
        put("open", token, device="open.invalid:/x")
        put("other", token, device="open.invalid:/x", options="addr=nas.invalid")
        until(lambda: (self.healthy_on(a, "local"), self.healthy_on(a, "open")) == (["a", "a"], ["b", "b"]),
              "each job runs where it is allowed", a, b)
        self.shows(a, ("explain", "other"), "--allow-mount nas.invalid")
        self.assertEqual(self.healthy_on(a, "other"), [])
        put("local", token, image="example/next")
        self.shows(a, ("explain", "local"), "--strict-permits")
        wrong = subprocess.run(self.node("c").command("--allow-mount", "nas:/x"), capture_output=True, text=True,
                               timeout=60, check=False)
        self.assertIn("expected a host name or an IP address", wrong.stderr)


if __name__ == "__main__":
    main()
