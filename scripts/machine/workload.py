"""The two nodes and the containers that every host step starts with, and must leave working."""
import contextlib
import json
import shlex
from collections.abc import Iterator

import drain
import make_image
import tunnel
from guest import PATIENCE, Failed, Guest, wait
from play import Play, fetch

WEB_PORT = 8080
TIMEOUT = f"--timeout {PATIENCE}m"
SERVER = "trap exit INT TERM; echo {} > /tmp/index.html; httpd -f -p 8000 -h /tmp & wait"
# At any instant, /log has as many rows as /data or one more. A change of `large` makes a round read all of it.
WRITER = ("trap 'touch /tmp/stop' INT TERM; until [ -e /tmp/stop ]; do echo row >> /log/rows; "
          "echo row >> /data/rows; echo >> /data/large; usleep 100000; done; echo stopped >> /log/stops")
DATA, LOG = (f"/var/lib/shoal/volumes/*/store_{name}/0" for name in ("data", "log"))
STORE = {
    "name": "store", "volumes": {"data": {}, "log": {}},
    "services": {"writer": {
        "image": make_image.NAME, "command": ["sh", "-c", WRITER], "volumes": ["data:/data", "log:/log"],
        "x-shoal": {"standby": {"every": "1h", "max_loss": "1h", "max_pause": "1m"}}}}}
SITE = {
    "name": "site", "secrets": {"word": {"external": True}},
    "services": {name: {
        "image": make_image.NAME, "command": ["sh", "-c", SERVER.format(name)], "ports": ports, "secrets": ["word"],
        "deploy": {"placement": {"constraints": [f"node.name=={node}"]}}}
        for name, node, ports in (("web", "one", [f"{WEB_PORT}:8000"]), ("far", "second", []))}}


def expect(what: str, found: object, wanted: object) -> None:
    if found != wanted:
        raise Failed(f"{what}: expected {wanted!r}, found {found!r}")


def until(guest: Guest, what: str, command: str) -> None:
    """Repeats a command in the guest until it succeeds. A failure shows its last output."""
    guest.run(f"until out=$({{ {command}; }} 2>&1); do [ $SECONDS -lt {30 * PATIENCE} ] || "
              f'{{ echo never came true: {shlex.quote(what)}: "$out"; exit 1; }}; sleep 2; done')


def get(address: str, page: str) -> str:
    """A command that succeeds if the address serves that page."""
    return f"busybox timeout 10 wget -qO- http://{address}/ | grep -x {page}"


class Workload:
    def __init__(self, play: Play) -> None:
        self.play = play
        self.guest = play.guest
        # What must work after every step. A step may add to both.
        self.pages = {WEB_PORT: "web"}
        self.probes = {
            "the replicas are healthy": "[ $(shoal ps | grep -cE '(web|far|writer).* healthy') = 3 ]",
            "a container reaches the second node by name": f"shoal exec -q site/web {get('far:8000', 'far')}",
            "the second node reaches a container": f"shoal exec -q site/far {get('web:8000', 'web')}",
            "the tunnel is the kernel's": "ip route show proto 115 dev $(wg show interfaces) | grep .",
            "the secret is mounted": "shoal exec -q site/web cat /run/secrets/word | grep -x hidden",
            "the writer writes": f"rows=$(wc -l < {DATA}/rows); sleep 1; [ $(wc -l < {DATA}/rows) -gt $rows ]",
        }

    def start(self, earlier_package: str | None) -> None:
        # A restart of the second agent's unit stops its containers.
        self.guest.run("echo 'push @{$nrconf{blacklist_rc}}, qr(^second);' > /etc/needrestart/conf.d/second.conf")
        self.play.install(earlier_package)
        tunnel.prepare(self.guest)
        self.play.found(make_image.save_oci)
        self.guest.run("echo hidden | shoal secret put word && shoal kv put colour green")
        self.deploy(STORE)  # The second node has not joined yet, so the volumes are on the first.
        drain.install_second(self.guest)
        tunnel.join(self.guest, SITE)
        self.check()

    def deploy(self, project: object) -> None:
        self.guest.run(f"shoal up -y {TIMEOUT} -", stdin=json.dumps(project).encode())

    def check(self) -> None:
        for what, command in self.probes.items():
            until(self.guest, what, command)
        wait(f"the pages {self.pages} are served to the outside",
             lambda: all(fetch(port) == page for port, page in self.pages.items()), seconds=30)

    def container(self, name: str) -> tuple[str, int]:
        """The ID and the process ID of the running container of a service on the first node."""
        return wait(f"{name} runs", lambda: [one for one in self.play.pids().items() if name in one[0]])[0]

    def state(self) -> str:
        """What the cluster stores, in a form that does not depend on the release."""
        return self.guest.run("set -e; shoal kv get colour; for list in ls {node,secret,volume,image}' ls'; "
                              "do shoal $list -q > /root/names; sort -u /root/names; done")

    @contextlib.contextmanager
    def undisturbed(self) -> Iterator[None]:
        """After the block everything works, and the first node has the same containers."""
        before = self.play.pids()
        yield
        self.check()
        expect("the containers", self.play.pids(), before)
