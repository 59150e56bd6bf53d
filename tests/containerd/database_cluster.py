"""A cluster that runs a real database as the job `db`, on the volumes `data` and `log`."""
import contextlib
import os
import pathlib
import subprocess
import tempfile

import kernel
import real_images
import scratch_disks
from cluster import Cluster, Member
from containerd_process import Containerd
from copy_fixtures import ready_standbys, volume
from harness import until

VOLUMES = ("data", "log")
ONLY_ON_REQUEST = {"copies": 1, "every_ms": 3_600_000, "max_pause_ms": 60_000}
AS_POSTGRES = "setpriv --reuid=postgres --regid=postgres --init-groups"
# Server options may be appended. The write-ahead log is in the second volume.
POSTGRES = f"""chown postgres /data /log
[ -d /data/pg ] || {{
    {AS_POSTGRES} initdb -N -A trust -D /data/pg -X /log/wal --wal-segsize=1
    echo 'host all all all trust' >>/data/pg/pg_hba.conf
}}
exec {AS_POSTGRES} postgres -D /data/pg"""


class DatabaseCluster(Cluster):
    def __init__(self, members, scratch):
        super().__init__(members)
        self.scratch = scratch  # Containers may mount what is in it.

    def submit(self, name, image, script, **more):
        mounts = [{"type": "volume", "source": one, "target": f"/{one}"} for one in VOLUMES]
        spec = {"name": name, "image": image, "command": ["bash", "-ec", script], "mounts": mounts, **more}
        status, answer = self.members[0].agent.api("PUT", f"/v1/jobs/{name}", spec)
        assert status == 200, answer

    def wait(self, what, condition):
        until(condition, what, *(one.agent for one in self.members), deadline=180)

    def execute(self, job, script):
        return self.members[0].shoal("exec", "-q", job, "--", "bash", "-ec", script).out.strip()

    def wait_for_success(self, job, script):
        agent = self.members[0].agent
        self.wait(f"{job} runs", lambda: self.healthy(self.members[0], job=job))
        try:
            self.wait(script, lambda: agent.cli("exec", "-q", job, "--", "bash", "-ec", script).code == 0)
        except AssertionError as error:
            raise AssertionError(f"{error}\n{agent.cli('logs', job)}") from None

    def holder_and_standby(self):
        self.wait("the standby is ready", lambda: all(ready_standbys(one.agent) for one in self.members))
        by_name, agent = {one.name: one for one in self.members}, self.members[0].agent
        return by_name[volume(agent)["node"]], by_name[ready_standbys(agent)[0]]


@contextlib.contextmanager
def database_cluster(hosts, disk):
    """The volumes lie in the directory `disk`, and everything else in memory."""
    with contextlib.ExitStack() as stack:
        memory = stack.enter_context(scratch_disks.in_memory())
        containerd = Containerd()
        stack.callback(containerd.remove)
        containerd.start()
        members = [Member(host, containerd, memory, containerd.name_space) for host in hosts]
        cluster = DatabaseCluster(members, pathlib.Path(tempfile.mkdtemp()))
        for member in members:
            member.agent.flags += ["--network", "host", "--allow-bind", str(cluster.scratch)]
            volumes = os.path.join(member.agent.data, "volumes")
            os.mkdir(member.agent.data, 0o700)
            os.mkdir(volumes)
            subprocess.run(["mount", "--bind", tempfile.mkdtemp(dir=disk), volumes], check=True)
            stack.callback(kernel.unmount, volumes)
            stack.callback(member.cut_power)
            member.host.heal()
        cluster.boot()
        members[0].load(real_images.place())
        yield cluster
