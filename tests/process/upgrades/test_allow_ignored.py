"""Every --allow-ignored path that a release needed is still accepted, and its key is reported as ignored.

The samples have each key that a release's table of keys does not honour. The released programs say which paths they
need; --strict makes them name the ignored keys too."""
import json
import os
import pathlib
import re
import subprocess

import releases
from harness import SHOAL, ProcessTest, main


def volume(**keys):
    return {"volumes": [{"type": "volume", "source": "plain", "target": "/d", **keys}]}


def bind(**keys):
    return {"volumes": [{"type": "bind", "source": "/srv", "target": "/d", **keys}]}


def deploy(**keys):
    return {"deploy": keys}


def reserves(**keys):
    return deploy(resources={"reservations": keys})


HOOK = [{"command": "true"}]
SCALARS = {
    "platform": "linux/arm64", "runtime": "kata", "pull_policy": "always", "pull_refresh_after": "1h", "attach": False,
    "cpu_count": 1, "cpu_percent": 5, "cpu_rt_period": 5, "cpu_rt_runtime": 5, "cpuset": "0", "mem_swappiness": 5,
    "oom_kill_disable": True, "cgroup": "host", "cgroup_parent": "x", "ipc": "host", "pid": "host", "uts": "host",
    "userns_mode": "host", "isolation": "hyperv", "use_api_socket": True, "network_mode": "host", "gpus": "all",
    "mac_address": "02:00:00:00:00:01", "build": "."}
NETWORK_KEYS = {"ipv4_address": "192.0.2.1", "ipv6_address": "2001:db8::1", "link_local_ips": ["192.0.2.2"],
                "mac_address": "02:00:00:00:00:01", "interface_name": "x", "driver_opts": {"a": "b"}, "priority": 1,
                "gw_priority": 1}
SERVICES = [{key: value} for key, value in SCALARS.items()] + [
    {"annotations": {"a": "b"}}, {"extends": {"service": "base"}}, {"provider": {"type": "x"}}, {"models": ["m"]},
    {"develop": {"watch": [{"path": ".", "action": "rebuild"}]}}, {"logging": {"driver": "syslog"}},
    {"depends_on": {"base": {"condition": "service_started", "restart": True}}}, {"post_start": HOOK},
    {"pre_stop": HOOK}, {"blkio_config": {"weight": 10}}, {"devices": ["/dev/null"]}, {"network_mode": "none"},
    {"security_opt": ["no-new-privileges", "seccomp:unconfined"]}, {"security_opt": ["label:user:x"]},
    {"security_opt": ["apparmor=web"]},
    {"device_cgroup_rules": ["c 1:3 mr"]}, {"credential_spec": {"file": "x"}}, {"storage_opt": {"size": "1G"}},
    {"volumes_from": ["base"]}, {"external_links": ["x"]}, {"ports": [{"target": 80, "name": "web"}]},
    {"ports": [{"target": 80, "mode": "ingress"}]}, {"networks": {"back": NETWORK_KEYS}},
    deploy(mode="replicated-job"), deploy(endpoint_mode="dnsrr"), deploy(labels={"a": "b"}),
    deploy(update_config={"parallelism": 2}), deploy(rollback_config={"parallelism": 2}),
    deploy(restart_policy={"condition": "any", "delay": "1s", "window": "1s", "max_attempts": 2}),
    reserves(devices=[{"capabilities": ["gpu"]}]),
    reserves(generic_resources=[{"discrete_resource_spec": {"kind": "x", "value": 1}}]),
    volume(consistency="cached"), volume(volume={"labels": {"a": "b"}, "subpath": "x"}),
    bind(bind={"create_host_path": True, "propagation": "shared", "recursive": "disabled", "selinux": "z"}),
    {"volumes": ["./folder:/d"]}, {"volumes": ["./folder:/d:ro"]}, {"volumes": ["~/data:/d"]},
    {"volumes": ["./missing.conf:/d.conf:ro"]}, {"volumes": ["./folder/file:/d"]},
    {"volumes": ["./folder:/a", "./folder/file:/b:ro", "/var/run/docker.sock:/s", "plain:/c"]},
    {"volumes": ["bound:/d"]},
]
SINCE_SECOND = [
    {"exclude_from_hc": True}, {"pre_start": HOOK}, bind(is_directory=True), bind(isDirectory=True),
    {"ports": ["[::1]:8080:80"]}, deploy(placement={"constraints": ["node.role == manager"]}),
    {"build": {"context": ".", "no_cache_filter": ["x"], "platforms": ["linux/arm64"], "cache_to": ["x"],
               "ulimits": {"nofile": 5}, "isolation": "hyperv", "privileged": True, "entitlements": ["network.host"],
               "provenance": True, "sbom": True}},
]
HANDED_OVER = {"file": "folder/file", "name": "x", "labels": {"a": "b"}, "template_driver": "golang"}
FILE = {
    "name": "shop", "version": "3", "include": ["other.yaml"], "models": {"m": {"model": "x"}},
    "networks": {"back": {"driver": "macvlan", "driver_opts": {"a": "b"}, "ipam": {"driver": "x"}, "attachable": True,
                          "enable_ipv4": True, "enable_ipv6": True, "labels": {"a": "b"}, "internal": True}},
    "volumes": {"plain": {"labels": {"a": "b"}}, "remote": {"driver": "nfs", "driver_opts": {"type": "nfs"}},
                "bound": {"driver_opts": {"type": "none", "o": "bind", "device": "/srv"}}},
    "secrets": {"a": {**HANDED_OVER, "driver": "x", "driver_opts": {"a": "b"}}, "b": {"external": True}},
    "configs": {"a": HANDED_OVER, "b": {"external": True}},
}
# Release 0.2.0 accepts these paths without a report, and they mean what they meant there.
UNREPORTED = re.compile(r"networks(\..*)?|services\.\w+\.(networks|build|ports\[0]\.mode)")


class AllowIgnored(ProcessTest):
    def config(self, program, *flags):
        ran = subprocess.run([program, "config", *flags], cwd=self.root, capture_output=True, text=True,
                             env={"HOME": self.root, "PATH": os.environ["PATH"]}, timeout=60, check=False)
        return ran.returncode, ran.stderr

    def check(self, version, samples):
        services = {f"s{number}": {"image": "x", **keys} for number, keys in enumerate(samples)}
        files = {"compose.yaml": json.dumps({**FILE, "services": {"base": {"image": "x"}, **services}}, indent=1),
                 "other.yaml": "services: {included: {image: x}}", "folder/file": "text"}
        os.mkdir(os.path.join(self.root, "folder"))
        for name, text in files.items():
            pathlib.Path(self.root, name).write_text(text, encoding="utf-8")
        released = releases.unpack(version, self.root)
        _, said = self.config(released, "--strict")
        paths = set(re.findall(r": refused: (?:not yet: )?(\S+): ", said))
        self.assertGreater(len(paths), 70, said)
        flags = [word for path in sorted(paths) for word in ("--allow-ignored", path)]
        for program in (released, SHOAL):
            code, said = self.config(program, *flags)
            self.assertEqual(code, 0, said)
            self.assertNotRegex(said, ": (refused|unsupported|not supported yet): ")
        ignored = re.findall(r": ignored: (\S+): ", said)
        silent = {path for path in paths if not any(one == path or one.startswith(path + ".") for one in ignored)}
        self.assertEqual({path for path in silent if not UNREPORTED.fullmatch(path)}, set())

    def test_the_paths_of_the_first_release(self):
        self.check("0.1.0", SERVICES)

    def test_the_paths_of_the_second_release(self):
        self.check("0.2.0", SERVICES + SINCE_SECOND)


if __name__ == "__main__":
    main()
