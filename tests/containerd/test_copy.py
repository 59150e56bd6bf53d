"""`shoal cp` copies what `docker cp` copies, and changes nothing else."""
import os
import stat
import subprocess
import tarfile

from harness import SHOAL, main, until
from one_node import OneNode


class Copy(OneNode):
    """One test, because all cases can share a node."""

    def begin(self, name, **more):
        self.apply(self.agent, name=name, image="test/busybox:1", command=["sleep", "1000"], stop_grace_ms=300, **more)
        until(lambda: self.healthy_on(self.agent, name) == ["a"], f"{name} runs", self.agent)

    def shell(self, script, job="web"):
        ran = self.agent.cli("exec", job, "sh", "-c", script)
        self.assertEqual(ran.code, 0, ran)
        return ran.out.split()

    def copy(self, source, target, refusal=None):
        ran = self.agent.cli("cp", source, target)
        self.assertEqual(ran.code, 1 if refusal else 0, ran)
        if refusal:
            self.assertIn(refusal, ran.err)
        else:
            self.assertEqual(ran.err, "")

    def make(self, path, text="fish"):
        path = os.path.join(self.root, path)
        os.makedirs(os.path.dirname(path), exist_ok=True)
        with open(path, "w", encoding="utf-8") as file:
            file.write(text)
        return path

    def read(self, path):
        with open(os.path.join(self.root, path), encoding="utf-8") as file:
            return file.read()

    def test_all(self):
        self.begin("web")
        for case in (self.folders_in_the_container_keep_owner_and_mode, self.folders_here_keep_their_mode,
                     self.a_link_as_the_target_is_followed, self.a_mounted_file_is_named_as_such,
                     self.new_folders_are_made, self.a_link_with_a_slash_is_its_folder, self.a_dash_is_an_archive,
                     self.files_and_folders_do_not_replace_one_another, self.a_user_without_capabilities_may_copy,
                     self.tar_is_enough):
            with self.subTest(case.__name__):
                case()

    def a_mounted_file_is_named_as_such(self):
        self.copy(self.make("names"), "web:/etc/hosts", "the node mounts that file into the container")
        self.copy(self.make("hosts"), "web:/etc/", "--add-host")
        self.copy(self.make("names"), "web:/etc/resolv.conf", "--dns")

    def folders_in_the_container_keep_owner_and_mode(self):
        self.make("seed/f")
        self.copy(self.root + "/seed/.", "web:/run/fish")
        self.assertEqual(self.shell("busybox stat -c %u:%g:%a /run/fish; cat /run/fish/f"), ["1234:1234:750", "fish"])
        self.shell("mkdir /tmp/real /run/fish/sub; chmod 1777 /run/fish/sub; busybox ln -s /tmp/real /run/fish/link")
        for path in ("fish/sub/-deep\\n/f", "fish/link/g"):
            self.make(path)
        self.copy(self.root + "/fish", "web:/run")
        self.assertEqual(self.shell("busybox stat -c %u:%a /run/fish /run/fish/sub; cat /run/fish/sub/*/f /tmp/real/g"),
                         ["1234:750", "0:1777", "fishfish"])

    def folders_here_keep_their_mode(self):
        self.shell("mkdir -p /tmp/src/sub/new; echo -n new > /tmp/src/sub/new/f; chmod 555 /tmp/src/sub/new")
        self.make("kept/sub/old")
        for path, mode in (("kept", 0o1777), ("kept/sub", 0o700)):
            os.chmod(os.path.join(self.root, path), mode)
        self.copy("web:/tmp/src/.", self.root + "/kept")
        modes = [stat.S_IMODE(os.stat(f"{self.root}/kept/{path}").st_mode) for path in (".", "sub", "sub/new")]
        self.assertEqual(modes, [0o1777, 0o700, 0o555])
        self.assertEqual((self.read("kept/sub/old"), self.read("kept/sub/new/f")), ("fish", "new"))
        self.assertEqual(os.listdir(self.root + "/kept"), ["sub"])

    def a_link_as_the_target_is_followed(self):
        self.shell("mkdir /tmp/onto; cd /tmp/onto; echo old >real; ln -s real link")
        self.copy(self.make("onto/new", "new"), "web:/tmp/onto/link")
        self.assertEqual(self.shell("cd /tmp/onto; readlink link; cat real"), ["real", "new"])
        link = os.path.join(self.root, "onto/link")
        os.symlink(self.make("onto/real", "old"), link)
        self.copy("web:/tmp/onto/real", link)
        self.assertTrue(os.path.islink(link))
        self.assertEqual(self.read("onto/real"), "new")

    def new_folders_are_made(self):
        os.link(self.make("site/index"), self.root + "/site/same")
        self.copy(self.root + "/site", "web:/tmp/new/")
        self.copy(self.root + "/site/.", "web:/tmp/content")
        self.assertEqual(self.shell("cd /tmp; cat new/index new/same content/same"), ["fishfishfish"])
        self.copy("web:/tmp/new", self.root + "/back/")
        self.assertEqual(self.read("back/same"), "fish")
        self.copy(self.root + "/site", "web:/no/such", "there is no directory /no/ in the container")
        self.copy("web:/tmp/new/index", self.root + "/none/", "there is no directory")

    def a_link_with_a_slash_is_its_folder(self):
        self.shell("mkdir -p /tmp/o/v1; echo -n one > /tmp/o/v1/f; busybox ln -s v1 /tmp/o/cur")
        for _ in ("out", "out/cur"):
            self.copy("web:/tmp/o/cur/", self.root + "/out")
        self.assertEqual((self.read("out/f"), self.read("out/cur/f")), ("one", "one"))
        self.copy("web:/tmp/o/cur", self.root + "/link")
        self.assertEqual(os.readlink(self.root + "/link"), "v1")
        os.symlink("out", self.root + "/latest")
        self.copy(self.root + "/latest/", "web:/tmp")
        self.copy(self.root + "/link", "web:/tmp/dangling")
        self.assertEqual(self.shell("cat /tmp/latest/f; echo; busybox readlink /tmp/dangling"), ["one", "v1"])

    def a_dash_is_an_archive(self):
        with open(self.root + "/archive", "wb") as out:
            subprocess.run([SHOAL, "cp", "web:/etc/passwd", "-"], stdout=out, cwd=self.root, check=True, timeout=60,
                           env=dict(os.environ, SHOAL_ADDR="unix://" + self.agent.socket))
        with tarfile.open(self.root + "/archive") as archive:
            self.assertIn(b"fish:x:1234", archive.extractfile("passwd").read())
        self.assertEqual(self.agent.cli("cp", "-", "web:/tmp").code, 2)
        self.assertEqual(self.agent.cli("cp", "web:/etc/passwd", "/dev/fd/1").code, 2)

    def files_and_folders_do_not_replace_one_another(self):
        self.shell("mkdir -p /tmp/clash/empty; touch /tmp/clash/file")
        self.copy(self.make("clash/empty"), "web:/tmp/clash", "/tmp/clash/empty is a directory")
        self.copy(self.root + "/clash", "web:/tmp", "/tmp/clash/empty is a directory")
        self.copy(self.root + "/clash", "web:/tmp/clash/file/", "is not a directory")
        self.copy("web:/tmp/clash/empty", self.root + "/clash", "exists and is not a directory")
        os.mkfifo(self.root + "/pipe")
        self.copy("web:/etc/passwd", self.root + "/pipe", "is a device, pipe or socket")

    def tar_is_enough(self):
        self.begin("plain")
        self.shell("busybox rm /bin/sh /bin/test", "plain")
        self.make("tree/fish/deep/f")
        self.make("tree/g")
        for target in ("/tmp/", "/run/fish", "/tmp/named", "/tmp/named"):
            self.copy(self.make("one"), "plain:" + target)
        self.copy(self.root + "/tree/.", "plain:/run")
        self.copy(self.root + "/tree", "plain:/tmp/named", "is not a directory")
        self.copy(self.make("one"), "plain:/no/such/", "there is no directory")
        ran = self.agent.cli("exec", "plain", "busybox", "sh", "-c", "busybox stat -c %u:%a /run/fish; "
                             "cat /tmp/one /tmp/named /run/fish/one /run/fish/deep/f /run/g")
        self.assertEqual(ran.out.split(), ["1234:750", "fish" * 5], ran)

    def a_user_without_capabilities_may_copy(self):
        self.begin("bare", process={"user": "fish", "cap_drop": ["ALL"]},
                   mounts=[{"type": "volume", "source": "data", "target": "/run/fish"}])
        self.shell("mkdir -m 700 /run/fish/own", "bare")
        for target in ("/run/fish/", "/run/fish/own/", "/tmp/"):
            self.copy(self.make("x"), "bare:" + target)
        self.copy("bare:/run/fish/own/x", self.root + "/y")
        self.assertEqual(self.read("y"), "fish")


if __name__ == "__main__":
    main()
