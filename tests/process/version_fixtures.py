"""Data directories and recordings that versions of shoal left behind, and how one is made."""
import gzip
import json
import os
import shutil
import tarfile

from harness import until

FOLDER = os.path.join(os.path.dirname(os.path.abspath(__file__)), "..", "fixtures", "versions")
# RocksDB's diary: it names the machine it was written on, and nobody reads it again.
DIARY = ("LOG", "LOG.old")
BINARY = bytes(range(256))
# These releases have no member list, stored secrets or access tokens. The fixtures of all others use them.
UNPROTECTED = ("0.1.0", "0.2.0")
SECRET = b"stored-secret-7d1e"
JOBS = [
    {"name": "web", "image": "example/web", "replicas": 2},
    {"name": "logs", "image": "example/logs", "mode": "global"},
    {"name": "shop/db", "image": "example/db", "environment": {"KEY": "value"},
     "mounts": [{"type": "volume", "source": "shop_data", "target": "/data"}],
     "files": [{"target": "/run/secrets/key", "content": "hunter2", "secret": True}]},
    {"name": "shop/api", "image": "fake/talk", "after": [{"job": "shop/db", "condition": "started"}]},
]


def names():
    return sorted(name for name in os.listdir(FOLDER) if os.path.isdir(os.path.join(FOLDER, name)))


def held_by(node):
    """What must outlive the version: who it is, what it was told, what it runs."""
    slots = node.api("GET", "/v1/slots")[1]
    return {"id": node.api("GET", "/v1/status")[1]["id"],
            "jobs": {job["name"]: job["image"] for job in node.api("GET", "/v1/jobs")[1]},
            "running": sorted((s["job"], s["index"], s["epoch"]) for s in slots if s["state"] == "healthy"),
            "values": {key: node.cli("kv", "get", key).out for key in ("greeting", "shop/motd")},
            "volumes": sorted(v["name"] for v in node.api("GET", "/v1/volumes")[1])}


def add_protected_state(test, node):
    """Adds what release 0.3.0 introduced, and returns the access token."""
    test.assertEqual(node.cli("secret", "put", "shop.key", stdin=SECRET).code, 0)
    test.apply(node, name="shop/reader", image="fake/files", restart="always", memory_reservation="16MiB",
               secrets=[{"source": "shop.key"}])
    test.apply(node, name="report", image="example/report", schedule=[{"cron": "0 0 29 2 *", "missed_fires": "skip"}])
    ran = node.cli("access", "add", "ci", "--role", "deploy", "--project", "shop")
    test.assertEqual(ran.code, 0, ran)
    return ran.out.strip()


def add_released_project(test, node, program):
    """Adds what release 0.4.0 introduced: a project that was released as a whole, twice."""
    for version in (1, 2):
        web = {"image": "example/web", "restart": "always", "environment": {"V": str(version)},
               "deploy": {"update_config": {"delay": "0s", "monitor": "1s"}}}
        ran = node.cli("up", "-y", "-", stdin=json.dumps({"name": "blog", "services": {"web": web}}).encode(),
                       program=program)
        test.assertEqual(ran.code, 0, ran)


def make(test, name, program):
    """Of this program, under this name, in place of what is there."""
    protected = name not in UNPROTECTED
    recording = os.path.join(test.root, "recording")
    node = test.node("a", program=program).start("--record", recording)
    test.assertEqual(node.cli("init", *(["--secure"] if protected else [])).code, 0)
    for job in JOBS:
        test.apply(node, **job)
    for key, value in (("greeting", b"hello"), ("shop/motd", b"first"), ("shop/motd", b"second"), ("bytes", BINARY),
                       ("gone", b"x")):
        test.assertEqual(node.cli("kv", "put", key, "-", stdin=value).code, 0)
    test.assertEqual(node.cli("kv", "rm", "gone", "-y").code, 0)
    tokens = {"access": add_protected_state(test, node), "join": test.token_of(node)} if protected else None
    has_project = protected and name != "0.3.0"
    if has_project:
        add_released_project(test, node, program)
    until(lambda: len(held_by(node)["running"]) == 5 + protected + has_project, "all of it runs", node)
    held = held_by(node)
    test.assertEqual(node.terminate(), 0)
    folder = os.path.join(FOLDER, name)
    shutil.rmtree(folder, ignore_errors=True)
    os.makedirs(folder)
    with open(os.path.join(folder, "held.json"), "w", encoding="utf-8") as out:
        json.dump(held, out, indent=1, sort_keys=True)
        out.write("\n")
    if tokens:
        with open(os.path.join(folder, "tokens.json"), "w", encoding="utf-8") as out:
            print(json.dumps(tokens, indent=1), file=out)
    with open(recording, "rb") as source, gzip.open(os.path.join(folder, "recording.gz"), "wb") as out:
        shutil.copyfileobj(source, out)

    def kept(entry):
        entry.uid = entry.gid = 0
        entry.uname = entry.gname = "root"
        return None if os.path.basename(entry.name) in DIARY else entry

    with tarfile.open(os.path.join(folder, "data.tar.gz"), "w:gz") as out:
        out.add(node.data, "data", filter=kept)


def tokens_of(name):
    """The access token and the join token that the release issued."""
    with open(os.path.join(FOLDER, name, "tokens.json"), encoding="utf-8") as file:
        return json.load(file)


def unpack(name, into):
    """The data directory as it was. Returns what it held, and the path of the recording."""
    folder = os.path.join(FOLDER, name)
    with tarfile.open(os.path.join(folder, "data.tar.gz")) as packed:
        packed.extractall(into, filter="tar")  # The default filter would drop the private modes of the directories.
    recording = os.path.join(into, "recording")
    with gzip.open(os.path.join(folder, "recording.gz")) as source, open(recording, "wb") as out:
        shutil.copyfileobj(source, out)
    with open(os.path.join(folder, "held.json"), encoding="utf-8") as file:
        return json.load(file), recording
