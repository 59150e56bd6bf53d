"""A real Prometheus beside two nodes with containers: what the shipped dashboard asks for is there, also
after a power cut."""
import json
import os
import subprocess
import tempfile
import urllib.parse

from clients import FOLDER
from harness import main, until
from two_nodes import TwoNodes, service

DASHBOARD = os.path.join(os.path.dirname(os.path.abspath(__file__)), "../../docs/examples/shoal-dashboard.json")
PORT = 9273
SERVER = "echo greetings 1 > /tmp/metrics; exec httpd -f -p 9000 -h /tmp"


class Numbers(TwoNodes):
    FLAGS = ("--face", f"prometheus=0.0.0.0:{PORT}")

    def query(self, text):
        """What Prometheus answers: [(labels, value)]."""
        path = "127.0.0.1:9090/api/v1/query?" + urllib.parse.urlencode({"query": text})
        ran = subprocess.run([*self.first.host.inside, "busybox", "wget", "-q", "-O", "-", f"http://{path}"],
                             stdout=subprocess.PIPE, check=False, timeout=60)
        found = json.loads(ran.stdout)["data"]["result"] if ran.stdout else []
        return [(one["metric"], float(one["value"][1])) for one in found]

    def nodes(self, text):
        return {labels["node"]: value for labels, value in self.query(text)}

    def test_a_dashboard_has_all_it_asks_for_and_a_power_cut_is_seen(self):
        folder = tempfile.mkdtemp(prefix="p-")
        at = [f"{member.host.address}:{PORT}" for member in self.members]
        services = [{"url": f"http://{at[0]}/targets", "refresh_interval": "1s"}]
        settings = {"global": {"scrape_interval": "1s", "scrape_timeout": "1s"}, "scrape_configs": [
            {"job_name": "nodes", "static_configs": [{"targets": at}]},
            {"job_name": "services", "http_sd_configs": services}]}
        with open(os.path.join(folder, "prometheus.yml"), "w", encoding="utf-8") as file:
            json.dump(settings, file)
        self.up("nine", service("web", replicas=2, command=SERVER,
                                more="    expose: [9000]\n    labels: {prometheus.scrape: 'true'}\n"))
        prometheus = subprocess.Popen([*self.first.host.inside, f"{FOLDER}/usr/bin/prometheus",
                                       f"--config.file={folder}/prometheus.yml", f"--storage.tsdb.path={folder}/data",
                                       "--web.listen-address=127.0.0.1:9090"], stderr=subprocess.DEVNULL)
        self.addCleanup(prometheus.wait)
        self.addCleanup(prometheus.kill)
        agents = [member.agent for member in self.members]
        until(lambda: self.nodes("greetings") == {"n1": 1, "n2": 1}, "both replicas are read", *agents)
        with open(DASHBOARD, encoding="utf-8") as file:
            asked = [target["expr"] for panel in json.load(file)["panels"] for target in panel["targets"]]
        for text in asked:
            text = text.replace("$__rate_interval", "1m").replace("$project", "nine")
            until(lambda text=text: self.query(text), f"an answer to {text}", *agents)
        # The last sample of a node may be older than its replica, or than the first visit to that.
        until(lambda: self.query("container_network_receive_bytes_total{name='nine/web.0'} > 0"),
              "what the replica received is counted", *agents)
        began = self.query("time() - container_start_time_seconds{name='nine/web.0'}")
        self.assertTrue(0 <= began[0][1] < 600, began)
        self.second.kill_tree()
        until(lambda: self.nodes("shoal_node_up") == {"n1": 1, "n2": 0}, "the node is missed", self.first.agent)
        until(lambda: self.nodes("up{job='services'}") == {"n1": 1}, "the other replica alone is read",
              self.first.agent)


if __name__ == "__main__":
    main()
