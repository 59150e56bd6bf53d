"""A Compose project whose service writes numbered records and serves them, and the client that reads them."""
import contextlib
import http.client
import json
import pathlib
import tempfile
import threading
import time
from typing import NamedTuple

import make_image
from data.checker import Checker, records_in
from disk import Disk
from fleet import IMAGE_WITH_VOLUME
from scarcity.load import DATABASE_MIB

# A line in the log acknowledges a record, so it follows the fsync. A record has 16 bytes, and never spans two blocks.
SCRIPT = """file=/data/$PROJECT.records; log=/records/$PROJECT.log; mark=$(head -c8 /proc/sys/kernel/random/uuid)
cat $file > /records/$mark.found; number=$(wc -l < /records/$mark.found)
echo started $mark $NODE $(busybox stat -c %d:%i /data) >> $log
httpd -p 9000 -h /data
while :; do
  number=$((number + 1)); padded=$((1000000 + number)); record=${padded#1}-$mark
  echo $record >> $file && dd if=/dev/null of=$file conv=notrunc,fsync 2> /dev/null &&
    read now idle < /proc/uptime && echo wrote $record $now >> $log
  busybox usleep 300000
done"""


def now():
    """The clock of /proc/uptime, less its resolution: a record with an earlier time has been acknowledged."""
    return time.clock_gettime(time.CLOCK_BOOTTIME) - 0.01


class Settings(NamedTuple):
    storage: str = "named"  # or "anonymous", or "host"
    standby: str = ""  # or the kind of takeover: "manual" or "automatic"
    backup: bool = False
    reader: bool = False  # A second service mounts the volume, and would accept an empty one.

    @classmethod
    def drawn(cls, draw):
        storage = draw.choice(["named", "named", "anonymous", "host"])
        standby = draw.choice(["", "", "manual", "automatic", "automatic"])
        reader = storage == "named" and standby != "automatic" and draw.random() < 0.5
        return cls(storage, standby, draw.random() < 0.4, reader)


class Project:
    def __init__(self, fleet, number, settings):
        self.fleet, self.settings = fleet, settings
        self.name, self.port = f"p{number}", 8000 + number
        self.service, self.revision, self.priority = "db", 0, 0
        self.directory = pathlib.Path(tempfile.mkdtemp())
        self.disk = Disk(self.directory)
        self.disk.mount()
        self.volume = self.holder = self.standby = None  # as listed after the last action
        self.former_holder = None
        self.copied, self.backed_up = set(), set()  # the records that shoal has said its standby and backup have
        self.answers = {}  # for each node, the time of the last request that it answered, and the records
        self.removed = threading.Event()
        self._checker, self._lines_read = Checker(self.name), 0
        threading.Thread(target=self._request_forever, daemon=True).start()

    @property
    def job(self):
        return f"{self.name}/{self.service}"

    def volume_directory(self):
        name, _, index = self.volume.rpartition(".")
        directory, = self.holder.volume_disk.path.glob(f"*/{name}/{index}")
        return directory

    def writes_in_host_directory(self):
        found = [path.stat() for path in self.directory.glob("data")]
        return any(self.checker().current.directory == f"{one.st_dev}:{one.st_ino}" for one in found)

    def has_host_directory_on(self, node):
        return self.checker().current.node == node.name and self.writes_in_host_directory()

    def checker(self):
        """Returns the checker, after it has judged all that the containers have logged."""
        for kind, *words in self.fleet.recorded(f"{self.name}.log")[self._lines_read:]:
            self._lines_read += 1
            if kind == "started":
                self._checker.started(*words, records_in((self.fleet.records / f"{words[0]}.found").read_bytes()))
            else:
                self._checker.wrote(words[0], float(words[1]))
        return self._checker

    def check_writes(self, after):
        checker = self.checker()
        assert checker.current.records - checker.records_before(after), f"Recovery: {self.name} writes nothing"

    def compose_file(self):
        storage, standby, backup, reader = self.settings
        mounts = {"named": ["data:/data"], "host": ["./data:/data"], "anonymous": []}[storage]
        services = {self.service: {
            "image": make_image.NAME if mounts else IMAGE_WITH_VOLUME, "restart": "always",
            "command": ["sh", "-c", SCRIPT.replace("$", "$$")], "ports": [f"{self.port}:9000"],
            "environment": {"PROJECT": self.name, "NODE": "{{.Node.Hostname}}", "REVISION": str(self.revision)},
            "volumes": [*mounts, f"{self.fleet.records}:/records"], "mem_reservation": f"{DATABASE_MIB}m",
            "stop_signal": "SIGWINCH", "stop_grace_period": "2s",  # Like a database, it writes while it stops.
            "deploy": {"placement": {"constraints": [f"node.labels.avoid!={self.name}"]}},
            "x-shoal": {"standby": bool(standby) and {"every": "5s"}, "backup": backup}}}
        if standby == "automatic":
            services[self.service]["x-shoal"].update(on_volume_node_loss="standby",
                                                     standby={"every": "5s", "after": "5s"})
        if reader:
            services["reader"] = {"image": make_image.NAME, "command": ["sleep", "1000000"], "restart": "always",
                                  "init": True, "volumes": ["data:/data:ro"],
                                  "x-shoal": {"on_volume_node_loss": "recreate"}}
        path = self.directory / "compose.yaml"
        path.write_text(json.dumps({"name": self.name, "services": services,
                                    "volumes": {"data": {}} if storage == "named" else {},
                                    **({"x-shoal": {"priority": self.priority}} if self.priority else {})}))
        return str(path)

    def _request_forever(self):
        while not self.removed.wait(0.5):
            for member in set(self.fleet.members) - self.fleet.harmed:
                asked, connection = now(), http.client.HTTPConnection(member.host.address, self.port, timeout=2)
                with contextlib.closing(connection), contextlib.suppress(OSError, http.client.HTTPException):
                    connection.request("GET", f"/{self.name}.records")
                    self.answers[member] = asked, records_in(connection.getresponse().read())
