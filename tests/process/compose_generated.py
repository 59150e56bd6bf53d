"""Compose files for the differential test: generated ones, and those where shoal differs on purpose."""
import json
import random

# Written beside every file.
FILES = {
    ".env": "TAG=1\nEMPTY=\nTWICE=a\nTWICE=b\nLAST=${TWICE}\n",
    "one.env": "B=one\nC=1\nexport Q='single $B'\n",
    "two.env": 'X=${B}\nC=2\nY="${C}\\n${OWN:-none}" # comment\n',
    "key": "secret\n",
    "conf/app.ini": "a = 1\n",
}
DECLARED = {"volumes": {"data": None, "named": {"name": "fixed"}}, "secrets": {"s": {"file": "./key"}},
            "configs": {"c": {"content": "text ${TAG}"}}}
WORDS = ["serve", "--flag=a", "'two words'", '"a \\" b"', "a\\ b", '"a\\nb"', "c\\td", "'\\n'", '"a\\.b"', "''",
         "$$HOME", "${TAG}", "${UNSET:-x y}", "a'b'\"c\"", '"a && b"', "\\;"]
# Each key with values that it may have.
CHOICES = {
    "environment": [["B"], ["B=own", "OWN=3"], {"B": None, "TAG": None}, {"N": 1, "T": True, "E": ""},
                    ["A=${LAST}", "D=${EMPTY:-d}", "E=${EMPTY-e}", "F=${TAG:+f}", "G=$${TAG}", "H=a=b"]],
    "env_file": ["one.env", ["one.env", "two.env"], ["two.env", "one.env"],
                 [{"path": "none.env", "required": False}, {"path": "two.env"}]],
    "labels": [["a=1", "b"], {"a": 1, "c": "x y"}],
    "label_file": [["two.env", "one.env"]],
    "ports": [["80"], ["8080:80", "53:53/udp"], ["${EMPTY}:81:81"], ["0:82"], ["${EMPTY}:83"], ["127.0.0.1::84"],
              ["127.0.0.1:9000-9001:90-91"], ["7000-7005:85"], [{"target": 86, "published": "8086"}],
              [{"target": 87, "published": 0, "protocol": "udp"}]],
    "volumes": [["data:/data"], ["named:/n:ro"], ["./conf:/conf:ro"], ["~/conf:/h:ro"], ["./state:/state"],
                ["/anonymous"], [{"type": "tmpfs", "target": "/t"}],
                [{"type": "bind", "source": "/srv", "target": "/srv", "read_only": True}]],
    "secrets": [["s"], *([{"source": "s", "target": "k", "mode": mode}] for mode in (288, 256, 440, "0400"))],
    "configs": [["c"], [{"source": "c", "target": "/etc/c", "uid": "7", "mode": 292}]],
    "devices": [["/dev/a:/dev/b"], [{"source": "/dev/a", "target": "/dev/b"}], ["/dev/c"]],
    "links": [["db"], ["db:database"]],
    "depends_on": [["db"], {"db": {"condition": "service_healthy"}}],
    "restart": ["no", "always", "unless-stopped", "on-failure"],
    "deploy": [{"replicas": 2}, {"mode": "replicated"}, {"labels": {"a": "deploy", "d": "1"}},
               {"restart_policy": {"condition": "any"}}, {"resources": {"limits": {"cpus": "0.5", "memory": "1.5g"}}},
               {"resources": {"reservations": {"cpus": "0.25", "memory": "64m"}}}, {"endpoint_mode": "dnsrr"}],
    "mem_reservation": ["64m"],
    "healthcheck": [{"test": "true", "interval": "1m30s"}, {"test": ["CMD", "a", "b"], "retries": 2}],
    "stop_grace_period": ["1s", "1m0.5s"],
    "user": ["fish", "1000:1000"],
    "working_dir": ["/srv"],
    "hostname": ["www"],
    "cap_add": [["NET_ADMIN"]],
    "read_only": [True, "${UNSET:-false}"],
}


def service(chance):
    out = {key: chance.choice(values) for key, values in CHOICES.items() if chance.random() < 0.35}
    for key in ("command", "entrypoint"):
        if chance.random() < 0.5:
            out[key] = " ".join(["run", *chance.choices(WORDS, k=3)])
    return out


def generated(seed):
    """The text of a file; every third has a second document that overrides the first."""
    chance = random.Random(seed)
    documents = [{"name": chance.choice(["shop", "My_Shop", "a.b ${TAG}"]), **DECLARED,
                  "services": {"web": {"image": "web:${TAG}", **service(chance)}, "db": {"image": "db"}}}]
    if seed % 3 == 0:
        documents.append({"services": {"web": service(chance)}})
    return "\n---\n".join(json.dumps(document, indent=1) for document in documents) + "\n"


# The intended differences: keys of a service, what differs, its value in shoal, and why.
INTENDED = [
    ("environment: {A: 022, B: 1.10}", "environment", {"A": "022", "B": "1.10"}, "numbers stay as they are typed"),
    ("environment: {D: 2024-01-02}", "environment", {"D": "2024-01-02"}, "dates stay as they are typed"),
    ("command: migrate && serve", "command", ["migrate", "&&", "serve"],
     "Compose silently drops the rest of the line; shoal keeps it, with a remark"),
    ("deploy: {replicas: 1}", "restart", "on-failure", "Swarm restarts always and Compose never"),
    ("deploy: {labels: [a=1]}", "labels", {"a": "1"}, "a job has one set of labels"),
    ("label_file: [one.env, two.env]", "labels", {"B": "one", "C": "2", "Q": "single $B", "X": "one", "Y": "2\nnone"},
     "a label file sees the latest value, as an env_file does; in Compose an earlier file wins over the line above"),
    ("depends_on: {b: {condition: service_started, required: false}}\n  b: {image: b}\n"
     "---\nservices: {a: {depends_on: [b]}}", "after", {"b": ("started", False)},
     "a later short form keeps 'required: false', since releases brought such files up without the dependency"),
    ("secrets: [{source: s, mode: 644}]", "modes", {"/run/secrets/s": 0o644}, "as a decimal number it would be 01204"),
]
