"""One-off commands and their input, copied directories, namespaces and limits, in real containers on two nodes."""
import contextlib
import json
import os
import subprocess
import tempfile
from pathlib import Path

from harness import SHOAL, main, until
from two_nodes import SERVER, TwoNodes

BUSYBOX = {"image": "test/busybox:1", "stop_grace_period": "0s"}
ON_SECOND = {"deploy": {"placement": {"constraints": ["node.name==n2"]}}}


class Habits(TwoNodes):
    def setUp(self):
        self.enterContext(contextlib.chdir(tempfile.mkdtemp()))

    def write(self, project, services, **more):
        services = {name: {**BUSYBOX, **keys} for name, keys in services.items()}
        file = {"name": project, "services": services, "volumes": {"data": {}}, **more}
        Path("compose.yaml").write_text(json.dumps(file))

    def shoal(self, *words, code=0):
        ran = self.first.agent.cli(*words)
        self.assertEqual(ran.code, code, ran)
        return ran.out

    def script(self, text, *flags, code=0):
        return self.shoal("run-service", "--rm", *flags, "web", "sh", "-ec", text, code=code).split()

    def test_a_service_is_set_up_and_repaired_with_its_data(self):
        Path("key").write_text("secret\n")
        server = {"command": ["sh", "-c", SERVER], "restart": "always"}
        web = {**server, "command": ["sh", "-ec", "test -e /data/repaired; " + SERVER], "hostname": "site",
               "environment": {"A": "a", "B": "b"}, "volumes": ["data:/data"], "secrets": ["key"],
               "ports": ["8080:9000"], "depends_on": ["db"], "stdin_open": True}
        db, secrets = {**server, "hostname": "database"}, {"key": {"file": "key"}}
        self.write("shop", {"db": db, "web": {**web, **ON_SECOND}}, secrets=secrets)
        set_up = "echo rows > /data/file; echo $A $B; cat - /run/secrets/key; wget -qO- db:9000; exit 42"
        self.assertEqual(self.script(set_up, "-e", "B=c", code=42), ["a", "c", "secret", "database"])
        self.assertEqual(self.shoal("ls", "-q").split(), ["shop/db"])

        self.write("shop", {"db": db, "web": web}, secrets=secrets)
        self.shoal("up", "-d")
        self.addCleanup(self.shoal, "down", "-v", "-y")

        def replica():
            return self.first.agent.api("GET", "/v1/jobs/shop/web")[1]["slots"][0]
        until(lambda: replica().get("restarts"), "the service crashes", self.second.agent)
        self.assertEqual(self.script("cat /data/file; touch /data/repaired"), ["rows"])
        self.answers(self.database_pid(), "web:9000", "site")
        rival = "echo rival > /tmp/index.html; httpd -p 9000 -h /tmp; for i in 1 2 3 4 5 6; do wget -qO- web:9000; done"
        self.assertEqual(self.script(rival), ["site"] * 6)

        self.shoal("stop", "shop")
        out = self.shoal("run-service", "--no-deps", "-u", "fish", "-w", "/data",
                         "--entrypoint", "sh -c 'id -u; cat file; echo $#'", "web")
        self.assertEqual(out.split(), ["1234", "rows", "0"])

    def database_pid(self):
        return next(pid for member in self.members for name, pid in member.containers().items() if "shop-db" in name)

    def start(self, *words, stdin=subprocess.PIPE):
        environment = dict(os.environ, SHOAL_ADDR="unix://" + self.first.agent.socket)
        process = self.enterContext(subprocess.Popen([SHOAL, *words], env=environment, bufsize=0, stdin=stdin,
                                                     stdout=subprocess.PIPE, stderr=subprocess.PIPE))
        self.addCleanup(process.kill)
        return process

    def test_large_and_late_input_reaches_a_command_on_another_node(self):
        self.write("pipe", {"web": {**ON_SECOND, "user": "fish", "read_only": True, "tty": True}})
        data = os.urandom(6 << 20)
        process = self.start("run-service", "-i", "web", "sh", "-c", "echo ready; cat; cat /dev/stdin; exit 7")
        self.assertEqual(process.stdout.readline(), b"ready\n")
        out, err = process.communicate(data, timeout=120)
        self.assertEqual((process.returncode, len(out), out == data), (7, len(data), True), err)
        self.assertNotIn(b"standard input", err)

    def test_input_that_is_not_read_is_reported(self):
        def run(*words, source):
            descriptor = os.open(source, os.O_RDONLY)
            self.addCleanup(os.close, descriptor)
            process = self.start("run", "--rm", *words, stdin=descriptor)
            out, err = process.communicate(timeout=120)
            return process.returncode, out, err.decode()

        Path("rows").write_text("row\n" * 1_000_000)
        image = BUSYBOX["image"]
        self.assertEqual(run("-i", image, "wc", "-c", source=os.devnull), (0, b"0\n", ""))
        for words, source, expected, message in (
                ([image, "cat"], "rows", (0, b""), "-i passes it on"),
                (["-i", image, "head", "-n1"], "rows", (0, b"row\n"), "before it had read all"),
                (["-i", image, "sh", "-c", "cat; echo complete"], ".", (1, b""), "cannot read standard input")):
            code, out, err = run(*words, source=source)
            self.assertEqual((code, out), expected, err)
            self.assertIn(message, err)
        closed = self.first.agent.cli("-c", 'exec "$0" run --rm -i "$1" cat <&-', SHOAL, image, program="sh")
        self.assertEqual(closed.code, 1, closed)
        self.assertIn("cannot read standard input", closed.err)

    def test_a_command_never_takes_a_part_of_its_input_for_the_whole(self):
        self.write("cut", {"web": {**ON_SECOND, "volumes": ["data:/data"]}})
        script = "trap 'touch /data/hangup; exit 0' HUP; exec 3<&0; (cat <&3; touch /data/complete) & wait"
        process = self.start("run-service", "-i", "web", "sh", "-c", script)
        process.stdin.write(b"part\n")
        self.assertEqual(process.stdout.readline(), b"part\n")
        self.second.agent.kill()
        self.second.agent.start()
        self.assertNotEqual(process.wait(timeout=120), 0)
        self.assertIn(b"cannot pass standard input", process.stderr.read())
        self.assertEqual(self.script("ls /data"), ["hangup"])

    def test_a_container_can_have_no_network(self):
        self.write("off", {"web": {"network_mode": "none", "hostname": "alone", "extra_hosts": ["me=127.0.0.1"]}})
        script = ("ls /sys/class/net; cat /etc/hostname > /tmp/index.html; httpd -p 80 -h /tmp; "
                  "for name in localhost alone me; do wget -qO- $name; done")
        self.assertEqual(self.script(script), ["lo"] + ["alone"] * 3)

    def test_a_container_sees_the_hosts_processes_and_leaves_none_of_its_own(self):
        self.write("spy", {"web": {"pid": "host"}})
        script = f"sleep 1000 & echo $!; cat /proc/{self.first.agent.process.pid}/comm"
        left, name = self.script(script)
        self.assertEqual(name, Path(f"/proc/{self.first.agent.process.pid}/comm").read_text().strip())
        until(lambda: not os.path.exists(f"/proc/{left}/root"), "its other processes end", self.first.agent)
        ran = self.first.agent.cli("run", "--rm", "--timeout", "3s", "--pid", "host", "--constraint", "node.name==n2",
                                   BUSYBOX["image"], "true")
        self.assertIn("--allow-privileged", ran.err)

    def test_a_file_belongs_to_the_user_only_if_it_has_no_owner_and_would_be_unreadable(self):
        self.first.shoal("secret", "put", "stored", stdin=b"value")
        modes = {"own": {"mode": "0400"}, "open": {"mode": "0444"}, "root": {"mode": "0400", "uid": "0"},
                 "group": {"mode": "0440"}}
        secrets = [{"source": "key", "target": name, **keys} for name, keys in modes.items()]
        Path("key").write_text("secret")
        self.write("own", {"web": {"user": "fish", "group_add": ["0"],
                                   "secrets": [*secrets, {"source": "stored", "mode": "0400"}]}},
                   secrets={"key": {"file": "key"}, "stored": {"external": True}})
        script = "cd /run/secrets; busybox stat -c %u own open root group stored; cat own"
        self.assertEqual(self.script(script), ["1234", "0", "0", "0", "1234", "secret"])

    def test_a_copied_directory_has_its_empty_subdirectories(self):
        for name in ("a/b", "data/inner", "scratch"):
            Path("conf", name).mkdir(parents=True)
        Path("conf/file").write_text("text")
        self.write("site", {"web": {"volumes": ["./conf:/conf:ro", "data:/conf/data"], "tmpfs": "/conf/scratch"}})
        script = "cd /conf; ls a a/b; mkdir data/inner scratch/new; touch a/b/new || cat file"
        self.assertEqual(self.script(script), ["a:", "b", "a/b:", "text"])

    def test_a_rule_opens_a_disk_and_the_kernel_has_its_limits(self):
        Path("disk").write_bytes(b"content".ljust(1 << 20))
        disk = subprocess.check_output(["losetup", "--find", "--show", "disk"], text=True).strip()
        self.addCleanup(subprocess.check_call, ["losetup", "--detach", disk])
        minor = os.minor(os.stat(disk).st_rdev)
        read = f"busybox mknod /dev/disk b 7 {minor}; busybox head -c 8 /dev/disk"
        rates = {"read_bps": "1mb", "write_bps": 2000000, "read_iops": 300, "write_iops": 400}
        limits = {f"device_{name}": [{"path": disk, "rate": rate}] for name, rate in rates.items()}
        self.write("disk", {"web": {"blkio_config": limits, "device_cgroup_rules": [f"b 7:{minor} rm"]}})
        show = "cd /sys/fs/cgroup; cat io.max || cat blkio/*_bps_device blkio/*_iops_device"
        self.assertRegex(" ".join(self.script(f"{read}; {show}")), f"content 7:{minor} .*1048576 .*2000000 .*300 .*400")
        self.script(read, "--allow-ignored", "services.web.device_cgroup_rules", code=1)

    def test_a_manifest_raises_the_limit_of_open_files(self):
        metadata = {"name": "web", "namespace": "mq", "annotations": {"x-shoal": "ulimits: {nofile: 4000}"}}
        spec = {"containers": [{"name": "web", "image": BUSYBOX["image"], "command": ["sleep", "1000"]}]}
        Path("pod.yaml").write_text(json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec}))
        self.assertEqual(self.script("ulimit -n", "-f", "pod.yaml"), ["4000"])


if __name__ == "__main__":
    main()
