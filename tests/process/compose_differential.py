"""The jobs that `shoal up` sends, against `docker-compose config` out of the folder that SHOAL_TEST_PROGRAMS names.

It runs when asked for: `./dev test deep compose`. The intended differences are listed in compose_generated.py.
"""
import glob
import http.server
import json
import os
import re
import shlex
import shutil
import socketserver
import subprocess
import tempfile
import threading
import unittest

import compose_fixtures
from compose_generated import DECLARED, FILES, INTENDED, generated
from harness import SHOAL, Ran, main

COMPOSE = os.path.join(os.environ["SHOAL_TEST_PROGRAMS"], "docker-compose")
GENERATED = int(os.environ.get("SHOAL_TEST_FILES", "300"))
RESTART = {"no": "never", "none": "never", "unless-stopped": "always", "any": "always"}
CONDITIONS = {"service_started": "started", "service_healthy": "healthy", "service_completed_successfully": "complete"}
PROCESS = ("user", "working_dir", "hostname", "read_only", "privileged", "tty", "stdin_open")
UNITS = {"h": 3_600_000, "m": 60_000, "s": 1000, "ms": 1}


class RecordingNode(http.server.BaseHTTPRequestHandler):
    """A node without jobs that records those it is sent. It lists no images, so none is pulled."""

    def answer(self, status, body):
        data = json.dumps(body).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def do_GET(self):
        self.answer(200 if self.path in ("/v1/jobs", "/v1/nodes", "/v1/volumes") else 404, [])

    def do_PUT(self):
        job = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        self.server.jobs.append(job)
        self.answer(200, {"name": job["name"], "generation": 1, "acked": 1, "wanted": 1})

    def log_message(self, *_):
        pass


def milliseconds(text):
    return round(sum(float(number) * UNITS[unit] for number, unit in re.findall(r"([\d.]+)(ms|h|m|s)", text)))


def port_text(port):
    published = str(port.get("published", "")).removeprefix("0")
    address = port.get("host_ip", "")
    parts = [address, published] if address else [published] if published else []
    return ":".join([*parts, str(port["target"])]) + ("/udp" if port.get("protocol") == "udp" else "")


def single_ports(text):
    """Compose lists the ports of a range one by one."""
    found = re.fullmatch(r"(.*?)(?:(\d+)-\d+:)?(\d+)-(\d+)(/udp)?", text)
    if not found:
        return [text]
    address, host, first, last, protocol = found.groups("")
    return [address + (f"{int(host) + offset}:" if host else "") + f"{int(first) + offset}{protocol}"
            for offset in range(int(last) - int(first) + 1)]


def device_of(text):
    parts = text.split(":")
    return parts[0], parts[min(1, len(parts) - 1)]


def of_compose(service, project):
    """What a service of `docker-compose config` means, in the form of of_shoal()."""
    deploy = service.get("deploy", {})
    limits = deploy.get("resources", {}).get("limits", {})
    reservations = deploy.get("resources", {}).get("reservations", {})
    policy = deploy.get("restart_policy")
    restart = service.get("restart", "no") if policy is None else policy.get("condition", "any")
    health = service.get("healthcheck", {})
    files = {os.path.join(base, one.get("target", one["source"])): one
             for key, base in (("configs", "/"), ("secrets", "/run/secrets")) for one in service.get(key, [])}
    mounts = {one["target"].rstrip("/"): one for one in service.get("volumes", [])}
    return {
        "image": service.get("image"),
        **{key: service.get(key) or [] for key in ("command", "entrypoint")},
        "environment": {name: value for name, value in service.get("environment", {}).items() if value is not None},
        "labels": service.get("labels", {}),
        "ports": sorted({port_text(port) for port in service.get("ports", [])}),
        "after": {name: (CONDITIONS[one["condition"]], one["required"])
                  for name, one in service.get("depends_on", {}).items()},
        "replicas": deploy.get("replicas", service.get("scale", 1)),
        "restart": RESTART.get(restart, restart.partition(":")[0]),
        "cpus": float(limits.get("cpus", service.get("cpus", 0))),
        "memory": int(limits.get("memory", service.get("mem_limit", 0))),
        "reservation": (float(reservations.get("cpus", 0)),
                        int(reservations.get("memory", service.get("mem_reservation", 0)))),
        "endpoint_mode": deploy.get("endpoint_mode", "vip"),
        "grace": milliseconds(service.get("stop_grace_period", "10s")),
        "health": (["NONE"] if health.get("disable") else health.get("test"),
                   milliseconds(health.get("interval", "")), health.get("retries", 0)),
        "process": {key: service[key] for key in PROCESS if service.get(key)},
        "cap_add": sorted(service.get("cap_add", [])),
        "devices": sorted((one["source"], one["target"]) for one in service.get("devices", [])),
        "targets": sorted({*mounts, *files}),
        "sources": {target: project["volumes"][one["source"]]["name"] if one["type"] == "volume"
                    else one["source"].rstrip("/") for target, one in mounts.items() if "source" in one},
        "read_only": {target: one.get("read_only", False) for target, one in mounts.items()},
        "modes": {target: int(one.get("mode", "0444"), 8) for target, one in files.items()},
    }


def of_shoal(job, expected):
    """What a job means. `expected` tells which files are configs, and which are copies of what would be mounted."""
    process, health = job.get("process", {}), job.get("health", {})
    mounts = {one["target"]: one for one in job.get("mounts", [])}
    files = {one["target"]: one for one in job.get("files", [])}
    folders = tuple(target + "/" for target, one in mounts.items() if one["type"] == "tmpfs")
    copies = {*files, *(folder[:-1] for folder in folders)}
    return {
        "image": job["image"] if expected["image"] else None,
        **{key: job.get(key) or [] for key in ("command", "entrypoint")},
        "environment": job.get("environment", {}),
        "labels": {name: value for name, value in job["labels"].items() if not name.startswith("shoal.")},
        "ports": sorted(port for text in job.get("ports", []) for port in single_ports(text)),
        "after": {one["job"].partition("/")[2]: (one["condition"], one["required"]) for one in job.get("after", [])},
        "replicas": job.get("replicas", 1),
        "restart": job.get("restart", "always"),
        "cpus": job.get("cpus", 0),
        "memory": job.get("memory", 0),
        "reservation": (job.get("cpu_reservation", 0), job.get("memory_reservation", 0)),
        "endpoint_mode": job.get("endpoint_mode", "vip"),
        "grace": job.get("stop_grace_ms", 10_000),
        "health": (health.get("test"), health.get("interval_ms", 0), health.get("retries", 0)),
        "process": {key: process[key] for key in PROCESS if key in process},
        "cap_add": process.get("cap_add", []),
        "devices": sorted(device_of(one) for one in process.get("devices", [])),
        "targets": sorted({*mounts, *(target for target in files if not target.startswith(folders))}),
        "sources": {target: source if target in copies else mounts.get(target, {}).get("source", "").rstrip("/")
                    for target, source in expected["sources"].items()},
        "read_only": {target: value if target in files else mounts.get(target, {}).get("read_only")
                      for target, value in expected["read_only"].items()},
        "modes": {target: int(files[target]["mode"], 8) for target in expected["modes"] if target in files},
    }


def with_swarm_meaning(expected, service):
    """Applies the intended differences of `deploy`, which test_intended_differences shows one by one."""
    deploy = service.get("deploy", {})
    if {"replicas", "mode"} & set(deploy) and "restart" not in service and "restart_policy" not in deploy:
        expected["restart"] = "on-failure"
    expected["labels"] = {**expected["labels"], **deploy.get("labels", {})}


class Differential(unittest.TestCase):
    maxDiff = None

    def setUp(self):
        self.root = os.path.realpath(tempfile.mkdtemp(prefix="s-"))
        self.addCleanup(shutil.rmtree, self.root)
        self.node = socketserver.UnixStreamServer(os.path.join(self.root, "api"), RecordingNode)
        threading.Thread(target=self.node.serve_forever, daemon=True).start()
        self.addCleanup(self.node.server_close)
        self.addCleanup(self.node.shutdown)

    def call(self, program, *words, folder=None):
        environment = {"HOME": self.root, "SHOAL_ADDR": "unix://" + self.node.server_address}
        return Ran(subprocess.run([program, *words], cwd=folder, env=environment, capture_output=True, timeout=60,
                                  stdin=subprocess.DEVNULL, check=False))

    def differences(self, folder, adjust=with_swarm_meaning):
        """(service, what) -> (its value in shoal, its value in Compose)"""
        theirs = self.call(COMPOSE, "config", "--format", "json", folder=folder)
        self.assertEqual(theirs.code, 0, theirs)
        project = json.loads(theirs.out.replace("$$", "$"))
        refused = re.search(r"^to ignore these keys: (.*)", self.call(SHOAL, "config", folder).err, re.MULTILINE)
        flags = shlex.split(refused[1]) if refused else []
        if any("build" in service for service in project["services"].values()):
            flags += ["--allow-ignored", "services.*.build"]
        self.node.jobs = []
        ours = self.call(SHOAL, "up", "-d", "-q", *flags, folder)
        self.assertEqual(ours.code, 0, ours)
        jobs = {job["labels"]["shoal.service"]: job for job in self.node.jobs}
        self.assertEqual(set(jobs), set(project["services"]))
        out = {}
        for name, service in project["services"].items():
            self.assertEqual(jobs[name]["labels"]["shoal.project"], project["name"])
            for one in service.get("volumes", []):
                if one.get("source", "").endswith("/run/docker.sock"):
                    one["source"] = ""  # The agent serves it.
            expected = of_compose(service, project)
            adjust(expected, service)
            found = of_shoal(jobs[name], expected)
            out.update({(name, key): (found[key], value) for key, value in expected.items() if found[key] != value})
        return out

    def write(self, text):
        for name, content in {**FILES, "compose.yaml": text}.items():
            os.makedirs(os.path.dirname(os.path.join(self.root, name)), exist_ok=True)
            with open(os.path.join(self.root, name), "w", encoding="utf-8") as file:
                file.write(content)
        return self.root

    def test_fixtures(self):
        folders = [one.folder for one in compose_fixtures.all_of(self.root, lambda *words: self.call(SHOAL, *words))]
        stacks = glob.glob(os.path.join(compose_fixtures.SOURCE, "tests/fixtures/stacks/*"))
        self.assertEqual((len(folders), len(stacks)), (39, 10))
        for folder in folders + stacks:
            with self.subTest(os.path.basename(folder)):
                self.assertEqual(self.differences(folder), {})

    def test_generated_files(self):
        for seed in range(GENERATED):
            with self.subTest(seed=seed):
                self.assertEqual(self.differences(self.write(generated(seed))), {}, generated(seed))

    def test_intended_differences(self):
        for keys, what, ours, why in INTENDED:
            with self.subTest(why):
                text = f"name: a\nsecrets: {json.dumps(DECLARED['secrets'])}\nservices:\n  a:\n    image: a\n    {keys}"
                found = self.differences(self.write(text), adjust=lambda *_: None)
                self.assertEqual({key: value[0] for key, value in found.items()}, {("a", what): ours})


if __name__ == "__main__":
    main()
