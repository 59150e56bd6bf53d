"""The volume of the five nodes: one replica appends rows to it, and its standby takes over automatically."""
import os
import pathlib

from copy_fixtures import copiers, volume
from fleet import LOSSES, job
from services.ticks import seconds

JOB = "db"
# The record of a row is its acknowledgement, so its time is taken after the fsync.
SCRIPT = """trap exit TERM; run=$(cat /proc/sys/kernel/random/uuid); i=0
while :; do i=$((i+1))
echo $run-$i >> /data/rows && dd if=/dev/null of=/data/rows conv=notrunc,fsync 2> /dev/null &&
echo $run-$i $NODE $(busybox date +%s) >> /records/rows
busybox usleep 200000; done"""


def rows_in(directory):
    return set(pathlib.Path(directory, "rows").read_text().split())


class Writer:
    def __init__(self, fleet, counts):
        self.fleet, self.counts = fleet, counts
        self.holder = self.standby = None
        self.copied = 0  # The standby has all writes from before this time.
        self.copied_at_revocation = 0
        self.lost = set()  # rows that earlier takeovers were allowed to lose

    def start(self):
        self.fleet.recording_job(JOB, SCRIPT, {"type": "volume", "source": "data", "target": "/data"},
                                 restart="always", on_volume_node_loss="standby",
                                 standby={"copies": 1, "every_ms": 5000, "after_ms": 5000})

    def directory(self):
        directory, = self.holder.volume_disk.path.glob("*/data/0")
        return directory

    def note_copy(self):
        """Called just before a fault, which may lose only later writes."""
        standbys = volume(self.holder.agent)["standbys"]
        self.copied = min(seconds(one["since"]) for one in standbys)

    def begin_round(self):
        """Makes the next round long enough to be interrupted."""
        (self.directory() / "ballast").write_bytes(os.urandom(16 << 20))

    def nodes_in_round(self):
        assert copiers(self.holder.agent), f"{self.holder.name} sends no round"
        return [self.holder.name, self.standby.name]

    def check_writes(self, members, after):
        """These members agree on a holder among them, whose replica has written after that time."""
        holders = {volume(member.agent).get("node") for member in members}
        assert len(holders) == 1 and holders <= {member.name for member in members}, f"the holders are {holders}"
        holder, = holders
        assert any(node == holder and int(time) > after for _, node, time in self.fleet.recorded("rows")[-100:]), \
            f"nothing is written on {holder}: {job(members[0], JOB)['slots']}"
        return self.fleet.node(holder)

    def check_settled(self, after):
        """The holder writes, and one standby has had a round after that time."""
        self.holder = self.check_writes(self.fleet.members, after)
        names = {member.name for member in self.fleet.members}
        for member in self.fleet.members:
            entry = volume(member.agent)
            standbys = [one for one in entry["standbys"] if one["node"] in names]
            assert [one["state"] for one in standbys] == ["ready"] and seconds(standbys[0]["since"]) > after, \
                f"{member.name} sees no current standby: {entry}"
            assert entry["state"] == "current" and not entry["tasks"], f"{member.name} sees {entry}"
        self.standby = self.fleet.node(standbys[0]["node"])

    def kept_copies(self):
        return [(member, copy) for member in self.fleet.members for copy in volume(member.agent)["kept"]
                if copy["node"] == member.name]

    def check_rows(self, faults):
        """Only a lost node may have written missing rows, after the last round, and it must have kept them."""
        acknowledged = self.fleet.recorded("rows")
        present, copies = rows_in(self.directory()), self.kept_copies()
        kept = {row for _, copy in copies for row in rows_in(copy["path"])}
        for fault in faults:
            if fault.kind == "revocation":
                self.copied_at_revocation = self.copied
        for row, node, time in acknowledged:
            if row in present or row in self.lost:
                continue
            story = f"the row {row}, which {node} wrote at {time}, is missing on {self.holder.name}"
            if self.fleet.node(node) is self.fleet.revoked:  # Its replica continues to write.
                assert int(time) + 1 > self.copied_at_revocation, f"{story}; the copy had it before the revocation"
                continue
            assert any(fault.node == node and fault.kind in LOSSES for fault in faults), f"{story} without a cause"
            assert int(time) + 1 > self.copied, f"{story}; the copy was of {self.copied}"
            assert row in kept, f"{story}, and in the kept copies {[copy for _, copy in copies]}"
            self.lost.add(row)
        self.counts["rows that only kept copies had"] = len(self.lost)
        self.counts["rows"] = len(present)
        self.counts["takeovers"] += any(copy["origin"] == "volume" for _, copy in copies)
        for member, copy in copies:
            member.shoal("volume", "rm", "data", "--node", member.name, "--kept", "--copy", copy["id"], "-y")
