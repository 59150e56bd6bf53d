"""What the Compose specification promises of running projects: the behaviours that its conformance tests ask for,
and what its text says beside them.

On two nodes, in a world of its own (scripts/lab). All services run one small server, which says at port 8080
who it is and sends back what comes to 10001/udp.
"""
import os
import shlex
import socket
import tempfile
import unittest
import urllib.request

import lab
import stand_ins
from cluster import Cluster, Member
from containerd_process import Containerd
from harness import main, until

SERVER = {"name": "any", "services": {"server": {"image": "test/server:1", "ports": [
    {"target": 8080, "protocol": "tcp"}, {"target": 10001, "protocol": "udp"}]}}}
LIFE = """
services:
  same: {image: "test/server:1"}
  other: {image: "test/server:1", environment: {VERSION: "1"}}
"""
# What its hosts file does not name, it asks itself for, and is refused at once.
TOGETHER = """
services:
  entry: {image: "test/server:1", networks: [sea], ports: ["8080:8080"], dns: 127.0.0.1}
  target: {image: "test/server:1", networks: [sea]}
networks: {sea: }
"""
APART = """
services:
  entry: {image: "test/server:1", networks: [front], dns: 127.0.0.1}
  target: {image: "test/server:1", networks: [back]}
networks: {front: , back: }
"""
FILE = """
services:
  entry: {image: "test/server:1", volumes: ["./note.txt:/volumes/note.txt"]}
"""
PROXY = """
services:
  entry: {image: "test/server:1", networks: [web]}
networks: {web: {name: proxy}}
"""
BEHIND = """
services:
  app: {image: "test/server:1", networks: [proxy, default]}
  db: {image: "test/server:1"}
networks: {proxy: {external: true}}
"""
VOLUME = """
services:
  db: {image: "test/server:1", volumes: ["data:/data"]}
  backup: {image: "test/server:1", volumes: ["data:/saved:ro"]}
volumes: {data: }
"""
GLOBAL = """
services:
  writer: {image: "test/server:1", volumes: ["data:/data"], deploy: {mode: global}}
  reader: {image: "test/server:1", volumes: ["data:/data:ro"], deploy: {mode: global}}
volumes: {data: }
"""
PRIVATE = """
services:
  owner: {image: "test/server:1", volumes: ["./tls:/tls:ro"]}
"""
SECRET = """
services:
  entry: {image: "test/server:1", secrets: [key, {source: key, target: renamed}]}
  stranger: {image: "test/server:1"}
secrets: {key: {file: ./key.txt}}
"""
CONFIG = """
services:
  entry: {image: "test/server:1", configs: [app, {source: app, target: /etc/app.conf}]}
configs: {app: {file: ./app.txt}}
"""
UDP = """
services:
  entry:
    image: test/server:1
    ports: [{target: 10001, published: 10002, protocol: udp, mode: host}]
"""
CLIENTS = """
services:
  server: {image: "test/server:1"}
  client: {image: "test/server:1", deploy: {replicas: 3}}
"""
SERVERS = """
services:
  server: {image: "test/server:1"}
  client: {image: "test/server:1"}
"""


def ask(host, port=8080):
    """The command that fetches the server's page."""
    return f"wget -q -O - http://{host}:{port}/cgi-bin/who"


def page_of(replica):
    return "test/server:1 8080 " + replica


class Specification(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.containerd = Containerd()
        cls.addClassCleanup(cls.containerd.remove)
        cls.containerd.start()
        cls.folder = tempfile.mkdtemp(prefix="s-")
        run = os.environ["SHOAL_RUN"]
        cls.members = [Member(host, cls.containerd, cls.folder, run) for host in lab.make(run, ("n1", "n2"))]
        for member in cls.members:
            cls.addClassCleanup(member.agent.kill)
        cls.first, cls.second = cls.members
        Cluster(cls.members).boot()
        archive = os.path.join(cls.folder, "server.tar")
        stand_ins.save(archive, [SERVER])
        cls.second.load(archive)

    def write(self, project, text, **files):
        """A folder with a Compose file and text files beside it. The project is called as the folder."""
        folder = os.path.join(self.folder, "projects", project)
        os.makedirs(folder, exist_ok=True)
        for name, content in {"compose.yaml": text, **{f"{name}.txt": said for name, said in files.items()}}.items():
            with open(os.path.join(folder, name), "w", encoding="utf-8") as file:
                file.write(content)
        return folder

    def up(self, project, text, *words, **files):
        folder = self.write(project, text, **files)
        self.addCleanup(self.first.shoal, "down", "-y", "-d", folder)
        return self.first.shoal("up", "-y", *words, folder)

    def until(self, condition, what):
        until(condition, what, *[member.agent for member in self.members])

    def inside(self, service, command):
        """Runs a command in a container of the service."""
        return self.first.agent.cli("exec", "-q", service, *shlex.split(command))

    def says(self, service, command, what):
        self.until(lambda: self.inside(service, command).out.strip() == what, f"{command} in {service} says {what!r}")

    def running(self, service):
        """The processes that its containers began with."""
        return {pid for member in self.members for container, pid in member.containers().items()
                if service.replace("/", "-") + "." in container}

    def address_of(self, service):
        """That of the node where its one replica runs."""
        self.until(lambda: [one["state"] for one in self.first.ask("ps", service)] == ["healthy"], f"{service} runs")
        (replica,) = self.first.ask("ps", service)
        (address,) = [member.host.address for member in self.members if member.name == replica["node"]]
        return address

    def jobs(self, project):
        return [job["name"] for job in self.second.ask("ls") if job["name"].startswith(project + "/")]

    def test_a_project_comes_up_is_replaced_where_its_file_changed_and_goes(self):
        self.up("life", LIFE)
        same, other = self.running("life/same"), self.running("life/other")
        self.assertEqual((len(same), len(other)), (1, 1))
        changed = LIFE.replace('"1"}', '"2"}')
        self.up("life", changed, "-d")
        self.says("life/other", "sh -c 'echo $VERSION'", "2")
        self.until(lambda: len(self.running("life/other")) == 1, "the one before has ended")
        self.assertNotEqual(self.running("life/other"), other)
        self.assertEqual(self.running("life/same"), same)
        self.assertTrue(self.up("life", changed, "-d").out.startswith("project life is up to date with "))
        self.first.shoal("down", "-y", self.write("life", changed))
        self.assertEqual(self.running("life/same") | self.running("life/other"), set())
        self.assertEqual(self.jobs("life"), [])

    def test_services_of_one_network_reach_one_another_by_name(self):
        self.up("together", TOGETHER, "-d")
        self.says("together/entry", ask("target"), page_of("together-target-0"))
        # A replica without a check is healthy before its server listens.
        self.says("together/entry", ask("127.0.0.1"), page_of("together-entry-0"))
        with urllib.request.urlopen(f"http://{self.address_of('together/entry')}:8080/cgi-bin/who", timeout=5) as page:
            self.assertEqual(page.read().decode().strip(), page_of("together-entry-0"))

    def test_a_name_that_no_service_has_is_not_found(self):
        self.up("nobody", TOGETHER.replace("8080:8080", "8080"), "-d")
        self.says("nobody/entry", ask("target"), page_of("nobody-target-0"))
        ran = self.inside("nobody/entry", ask("elsewhere"))
        self.assertNotEqual(ran.code, 0)
        self.assertIn("bad address 'elsewhere", ran.err)

    def test_services_without_a_common_network_do_not_find_one_another(self):
        self.up("apart", APART, "-d")
        for service in ("entry", "target"):
            self.says(f"apart/{service}", ask(service), page_of(f"apart-{service}-0"))
        self.assertIn("bad address 'target", self.inside("apart/entry", ask("target")).err)

    def test_projects_that_name_one_network_find_one_another_there(self):
        self.up("front", PROXY, "-d")
        self.up("shop", BEHIND, "-d")
        self.says("front/entry", ask("app"), page_of("shop-app-0"))
        self.says("shop/app", ask("entry"), page_of("front-entry-0"))
        self.says("shop/app", ask("db"), page_of("shop-db-0"))
        self.assertIn("bad address", self.inside("front/entry", ask("db")).err)
        self.assertIn("bad address", self.inside("shop/db", ask("entry")).err)

    def test_a_file_beside_the_compose_file_is_mounted(self):
        self.up("file", FILE, "-d", note="of the volume\n")
        self.says("file/entry", "cat /volumes/note.txt", "of the volume")

    def test_a_file_that_a_container_writes_stays_where_it_is(self):
        self.up("writes", FILE, "-d", note="")
        self.says("writes/entry", "sh -c 'echo kept > /volumes/note.txt && cat /volumes/note.txt'", "kept")
        folder = os.path.join(self.folder, "projects", "writes")
        for again in (False, True):
            if again:
                self.first.shoal("down", "-y", folder)
            out = self.first.shoal("up", "-y", "-d", folder).out
            self.assertEqual(out.startswith("project writes is up to date with "), not again, out)
            self.says("writes/entry", "sh -c 'echo more >> /volumes/note.txt && head -n 1 /volumes/note.txt'", "kept")

    def test_a_volume_is_shared_by_services_stays_after_down_and_goes_if_that_is_asked_for(self):
        self.up("keeps", VOLUME, "-d")
        self.says("keeps/db", "sh -c 'echo kept > /data/note && cat /data/note'", "kept")
        self.says("keeps/backup", "cat /saved/note", "kept")
        self.first.shoal("down", "-y", self.write("keeps", VOLUME))
        self.assertEqual(self.running("keeps/db") | self.running("keeps/backup"), set())
        self.up("keeps", VOLUME, "-d")
        self.says("keeps/db", "cat /data/note", "kept")
        self.assertEqual(self.volumes("keeps"), ["keeps_data.0"])
        self.first.shoal("down", "-y", "-v", self.write("keeps", VOLUME))
        self.until(lambda: self.volumes("keeps") == [], "its volume is gone")

    def test_global_services_share_the_volume_of_their_node(self):
        self.up("global", GLOBAL, "-d")
        for member in self.members:
            write = f"sh -c 'echo {member.name} > /data/note && cat /data/note'"
            self.says(f"global/writer@{member.name}", write, member.name)
        for member in self.members:
            self.says(f"global/reader@{member.name}", "cat /data/note", member.name)

    def test_files_of_a_copied_folder_keep_their_owner_and_mode(self):
        key = os.path.join(self.write("private/tls", "", key="secret"), "key.txt")
        os.chown(key, 999, 998)
        os.chmod(key, 0o600)
        self.assertIn("'./tls' is a read-only copy", self.up("private", PRIVATE, "-d").err)
        self.says("private/owner", "sh -c 'set -- $(ls -ln /tls/key.txt); echo $1 $3 $4'", "-rw------- 999 998")

    def volumes(self, project):
        return [volume["name"] for volume in self.first.ask("volume", "ls") if volume["name"].startswith(project + "_")]

    def test_a_secret_is_a_file_for_those_services_alone_that_name_it(self):
        self.up("secret", SECRET, "-d", key="of the secret\n")
        for name in ("key", "renamed"):
            self.says("secret/entry", f"cat /run/secrets/{name}", "of the secret")
        self.assertIn("Read-only", self.inside("secret/entry", "touch /run/secrets/key").err)
        self.says("secret/stranger", "sh -c 'test -e /run/secrets/key || echo none'", "none")

    def test_a_config_is_a_file_called_as_it_is_and_follows_its_source(self):
        self.up("config", CONFIG, "-d", app="of the config\n")
        for path in ("/app", "/etc/app.conf"):
            self.says("config/entry", f"cat {path}", "of the config")
        self.assertIn("Read-only", self.inside("config/entry", "touch /app").err)
        self.says("config/entry", "sh -c 'ls -l /app | head -c 10'", "-r--r--r--")
        self.up("config", CONFIG, "-d", app="changed\n")
        self.says("config/entry", "cat /app", "changed")

    def test_a_udp_port_is_published(self):
        self.up("udp", UDP, "-d")
        address = self.address_of("udp/entry")

        def echoed():
            with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as door:
                door.settimeout(1)
                door.sendto(b"hello", (address, 10002))
                return door.recv(64) == b"hello"

        self.until(echoed, "what is sent to 10002/udp comes back")

    def test_each_replica_has_a_name_and_reaches_the_other_services(self):
        self.up("clients", CLIENTS, "-d")
        for index in range(3):
            self.says(f"clients/client.{index}", ask("server"), page_of("clients-server-0"))
            self.says(f"clients/client.{index}", "sh -c 'echo $HOSTNAME'", f"clients-client-{index}")

    def test_replicas_share_the_name_of_their_service(self):
        self.up("servers", SERVERS, "-d")
        self.first.shoal("scale", "-d", "servers/server=3")
        heard = set()

        def all_answer():
            heard.add(self.inside("servers/client", ask("server")).out.strip())
            return heard >= {page_of(f"servers-server-{index}") for index in range(3)}

        self.until(all_answer, "each of three replicas answers to one name")


if __name__ == "__main__":
    main()
