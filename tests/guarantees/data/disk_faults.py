"""Disks that are lost, absent, full, copied, cloned or rewound."""
import shutil
import subprocess
import tempfile

from data.actions import action, no_host_directories, nodes
from data.operations import edit
from data.project import now
from disk import empty_image


def tempt(run, project, draw):
    """Runs a command that would spread the damage. It may fail."""
    commands = [("volume", "mv", "-y", project.volume, node.name) for node in run.others(project.holder)[:1]]
    commands += [("volume", "sync", project.volume)] * bool(project.standby)
    commands += [("backup", "now", project.volume)] * project.settings.backup
    if commands:
        run.shoal(*draw.choice(commands), "--timeout", "15s", may_fail=True)


def asks_to_accept(run, project):
    return any("shoal volume accept" in line for line in run.warnings(project, project.holder))


def accept_if_asked(run, project):
    run.fleet.eventually(project.check_writes, now())
    if asks_to_accept(run, project):
        run.shoal("volume", "accept", "-y", project.volume, at=project.holder)


@action()
def lose_disk(run, project, draw):
    """The disk of the volumes is replaced with an empty one, and the operator does what `status` says."""
    node = project.holder
    with run.suffering("power cut", node):
        node.volume_disk.replace(empty_image())
        node.mount()
        run.write_off()
    for one in run.held_by(node):
        run.follow_advice(one, node, draw)


@action()
def boot_without_disk(run, project, draw):
    """The disk of the volumes is not mounted until the next boot."""
    node = project.holder
    with run.suffering("power cut", node):
        node.system_disk.mount()
        node.boot()
        if run.advice(project, node):
            tempt(run, project, draw)
        node.cut_power()
        run.disk_exchanged = now()


@action()
def empty_mount_point(run, project, draw):
    """An empty directory stands in the place of one volume until the next boot."""
    node, directory = project.holder, project.volume_directory().resolve()
    hidden = (project.directory if directory.is_relative_to(project.directory) else node.volume_disk.path) / "hidden"
    with run.suffering("power cut", node):
        node.mount()
        directory.rename(hidden)
        directory.mkdir()
    if run.advice(project, node):
        tempt(run, project, draw)
    node.volume_disk.sync()
    with run.suffering("power cut", node):
        node.mount()
        # After a takeover, the place may be gone. The data then stays on the disk under another name.
        is_free = directory.is_dir() and not any(directory.iterdir())
        hidden.rename(directory if is_free else tempfile.mkdtemp(dir=hidden.parent))
        node.volume_disk.sync()


@action(weight=0.7)
def copy_to_new_disk(run, project, _draw):
    """The volumes are copied file by file. Their services must continue, and `status` may ask for a confirmation."""
    node = project.holder
    with run.suffering("power cut", node), tempfile.TemporaryDirectory() as copy:
        node.mount()
        subprocess.run(["cp", "-aT", node.volume_disk.path, copy], check=True)
        node.volume_disk.cut_power()
        node.volume_disk.replace(empty_image())
        node.mount()
        subprocess.run(["cp", "-aT", copy, node.volume_disk.path], check=True)
        node.volume_disk.sync()
    for one in run.held_by(node):
        accept_if_asked(run, one)


@action()
def fill_disk(run, project, draw):
    node = draw.choice([project.holder, *run.fleet.members])
    run.fleet.note(f"  {node.name}: the disk of the volumes is full")
    with node.volume_disk.full():
        tempt(run, project, draw)
        run.let_pass(draw.choice([1, 6]))


@action(weight=0.5)
def fill_system_disk(run, project, draw):
    node = draw.choice([project.holder, *run.fleet.members])
    run.fleet.note(f"  {node.name}: the disk of the data directory is full")
    with node.system_disk.full():
        run.put_value(node, may_fail=True)
        tempt(run, project, draw)
        run.let_pass(draw.choice([1, 6]))
    run.fleet.eventually(run.put_value, node)


@action(nodes(2, 3))
def lose_database(run, project, _draw):
    node = project.holder
    with run.suffering("power cut", node):
        node.mount()
        shutil.rmtree(node.data / "state/db")
    run.join(node, "--again", "-y")


@action(nodes(2, 3), no_host_directories, weight=0.5)
def lose_machine(run, project, draw):
    """The operator forgets the node, which is the consent to continue from standbys or with empty volumes."""
    node = project.holder
    run.allow_takeover(node)
    run.discard(node)
    for one in run.held_by(node):
        one.checker().allow_older(one.copied if one.standby else (), lost_node=node.name)
    run.shoal("node", "forget", "-y", "--abandon-volumes", node.name)
    for one in run.held_by(node):
        if not one.standby:
            run.follow_advice(one, run.fleet.members[0], draw)


@action(no_host_directories)
def clone_machine(run, project, _draw):
    """A copy of the volume's machine joins under a new identity, and leaves again."""
    clone = run.spare()
    run.fleet.note(f"  {clone.name}: is a clone of {project.holder.name}")
    clone.replace_disks(project.holder.snapshot())
    (clone.data / "identity.key").unlink()
    clone.power_on()
    run.join(clone, "--again", "-y")
    run.settle()
    edit(run, project, None)
    run.settle()
    run.leave(clone)
    run.discard(clone)


@action(nodes(2, 3), no_host_directories, weight=0.7)
def rewind_machine(run, project, draw):
    """A machine returns from a snapshot of its disks. It may serve the older data, but `status` must say so."""
    def check_warning(one):
        assert one.checker().current.node != node.name or asks_to_accept(run, one), \
            f"No silent rollback: the status of {node.name} does not say that {one.volume} went back in time"

    node = project.holder
    records = {one: set(one.checker().current.records) for one in run.held_by(node)}
    snapshot = node.snapshot()
    edit(run, project, draw)
    run.settle()
    with run.suffering("power cut", node):
        node.replace_disks(snapshot)
        run.write_off()
        for one, required in records.items():
            one.checker().allow_older(required)
    for one in records:
        run.fleet.eventually(check_warning, one)
        accept_if_asked(run, one)
