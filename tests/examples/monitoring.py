"""docs/examples/monitoring keeps a replica's log and memory history when its node loses power.

Run it in a world (scripts/lab). SHOAL_TEST_PROGRAMS is the folder of prometheus, victoria-logs and telegraf. Grafana
has no package here, so the test only reads its part of the file.
"""
import json
import os
import pathlib
import re
import subprocess
import urllib.parse
import urllib.request

import make_image
from forwarding import forward
from harness import main
from wired import Wired, compose, server

EXAMPLE = pathlib.Path(__file__).resolve().parents[2] / "docs/examples/monitoring/compose.yaml"
PROGRAMS = {"prometheus": "prometheus", "logs": "victoria-logs", "collector": "telegraf"}  # by service
TALKER = "echo started; until [ -e /tmp/end ]; do sleep 1; done; echo last words; sleep 999"


def image_of(service):
    """An archive with the program under the name of its official image."""
    program = pathlib.Path(os.environ["SHOAL_TEST_PROGRAMS"], PROGRAMS[service])
    loaded = subprocess.run(["ldd", program], capture_output=True, text=True, check=False).stdout

    def fill(tar):
        make_image.add(tar, "program", program.read_bytes(), 0o755)
        for library in re.findall(r"\s(/\S+) \(", loaded):
            make_image.add(tar, library[1:], pathlib.Path(library).read_bytes(), 0o755)

    layers = [make_image.layer(fill)]
    name = re.search(rf"^  {service}:\n(?:    .*\n)*?    image: (\S+)", EXAMPLE.read_text(), re.MULTILINE)[1]
    path = os.path.join(os.environ["TMPDIR"], service + ".tar")
    config = make_image.config(layers, "", Entrypoint=["/program"], Cmd=[], ExposedPorts={})
    make_image.oci(path, [(name, config)], layers)
    return path


def query(port, path, **parameters):
    with urllib.request.urlopen(f"http://127.0.0.1:{port}{path}?{urllib.parse.urlencode(parameters)}") as page:
        return page.read().decode()


class Monitoring(Wired):
    HOSTS = 3

    def deploy_the_example(self, first, second):
        for service in PROGRAMS:
            first.load(image_of(service))
        variables = {"NODE_A": first.host.address, "NODE_B": second.host.address, "SCRAPE_INTERVAL": "1s"}
        for words in (("config",), ("up", "-y", *PROGRAMS)):
            ran = first.agent.cli(*words, "-f", str(EXAMPLE), env=variables, timeout=300)
            self.assertEqual(ran.code, 0, ran)

    def test_a_replica_of_a_node_without_power(self):
        for member in self.members:
            member.agent.flags += ["--face", f"prometheus={member.host.address}:9273"]
        self.boot()
        self.deploy_the_example(*self.members[:2])
        stores = {replica["node"] for name in ("prometheus", "logs")
                  for replica in self.members[0].ask("ps", f"monitoring/{name}")}
        victim = next(member for member in self.members if member.name not in stores)
        survivor = next(member for member in self.members if member is not victim)
        survivor.shoal("up", "-y", "-", stdin=compose("shop", web=server(victim, command=["sh", "-c", TALKER])))
        _, metrics = self.enterContext(forward(survivor.agent, "monitoring/prometheus", ":9090"))
        _, logs = self.enterContext(forward(survivor.agent, "monitoring/logs", ":9428"))

        def lines():
            text = query(logs, "/select/logsql/query", query='project:=shop service:=web | sort by (_time)')
            return [json.loads(line)["_msg"] for line in text.splitlines()]

        def memory():
            text = query(metrics, "/api/v1/query", query='container_memory_working_set_bytes{project="shop"}[1h]')
            return [int(value) for series in json.loads(text)["data"]["result"] for _, value in series["values"]]

        self.until(lambda: len(memory()) >= 3, "Prometheus has samples of the replica")
        survivor.shoal("exec", "shop/web", "--", "touch", "/tmp/end")
        self.until(lambda: len(lines()) == 2, "the store has both lines")
        victim.cut_power()
        self.until(lambda: survivor.agent.cli("logs", "shop/web").out == "", "shoal cannot show the log any more")
        self.assertEqual(lines(), ["started", "last words"])
        self.assertGreaterEqual(len(history := memory()), 3)
        self.assertGreater(min(history), 0)


if __name__ == "__main__":
    main()
