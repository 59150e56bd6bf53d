"""`run-service`, copied directories, and limits of devices and files, in real containers on two nodes."""
import contextlib
import json
import os
import subprocess
import tempfile
from pathlib import Path

from harness import main, until
from two_nodes import SERVER, TwoNodes

BUSYBOX = {"image": "test/busybox:1", "stop_grace_period": "0s"}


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
        on_second = {"deploy": {"placement": {"constraints": ["node.name==n2"]}}}
        self.write("shop", {"db": db, "web": {**web, **on_second}}, secrets=secrets)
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
