"""What an operator does."""
import make_image
from data.actions import action, has_backup, nodes, storage
from harness import SHOAL


@action(with_old_nodes=True)
def edit(run, project, _draw):
    project.revision += 1
    run.up(project)


@action()
def rename(run, project, draw):
    """A renamed service gets a new anonymous volume. The plan must name the old one, whose data can be restored."""
    project.revision += 1
    project.service = f"db{project.revision}"
    project.port += 100  # With the same port, the new service would wait for the old one anyway.
    if project.settings.storage != "anonymous":
        run.up(project)
        return
    plan = run.shoal("up", "--dry-run", project.compose_file())
    old, old_volume = project.checker().current, project.volume
    if project.volume.removesuffix(".0") in plan.out + plan.err:
        project.checker().allow_older()
    run.up(project)
    run.settle()
    if draw.random() < 0.5:
        project.checker().allow_older()
        with run.restarting(project):
            run.shoal("volume", "restore", "-y", old_volume, "--as", project.volume)
        assert old.records <= project.checker().current.records, f"No loss: {old_volume} has not returned whole"
        run.settle()
    if project.settings.backup:
        back_up(run, project, None)


@action(with_old_nodes=True)
def scale(run, project, _draw):
    run.shoal("scale", "-y", f"{project.job}=0")
    with run.restarting(project):
        run.shoal("scale", "-d", f"{project.job}=1")


@action()
def restart_member(run, project, _draw):
    with run.restarting(project):
        run.shoal("restart", f"{project.job}.0")


@action(storage("named", "anonymous"), lambda _, project: not project.settings.reader, weight=0.5)
def empty_member(run, project, _draw):
    """The checks still look for the earlier records, which must be in a kept copy."""
    earlier = set(project.checker().current.records)
    project.checker().allow_older()
    with run.restarting(project):
        run.shoal("restart", "--empty", "-y", f"{project.job}.0")
    assert not earlier & project.checker().current.records, f"True listing: {project.name} was not emptied"


@action(storage("named", "host"))
def down_and_up(run, project, _draw):
    run.shoal("down", "-y", "-p", project.name)
    run.up(project)


@action(storage("named", "anonymous"))
def mount_elsewhere(run, project, _draw):
    """Another job mounts the volume of the stopped service, and is removed."""
    run.shoal("stop", "-y", project.name)
    run.load.priorities.change("look", project.priority)  # Jobs that share a volume have the same priority.
    run.shoal("run", "--name", "look", "--init", "-v", f"{project.volume.removesuffix('.0')}:/data:ro",
              make_image.NAME, "sleep", "1000")
    run.shoal("rm", "-y", "look")
    run.shoal("start", "-d", project.name)


@action()
def label(run, project, draw):
    """For a while, the service's constraint excludes the node of its volume."""
    run.shoal("node", "label", project.holder.name, f"avoid={project.name}")
    run.let_pass(draw.choice([3, 8]))
    run.shoal("node", "label", project.holder.name, "avoid-")


@action(nodes(2, 3))
def drain(run, _project, draw):
    node = draw.choice(run.fleet.members)
    run.drain(node, *draw.choice([[], ["--volumes"]]))
    run.shoal("node", "uncordon", node.name)


@action(nodes(2, 3), with_old_nodes=True)
def move(run, project, draw):
    target = draw.choice(run.others(project.holder))
    with run.restarting(project):
        run.shoal("volume", "mv", "-y", project.volume, target.name)
    assert project.checker().current.node == target.name, f"True listing: {project.name} has not moved"


@action(has_backup, with_old_nodes=True)
def back_up(run, project, _draw):
    records = set(project.checker().current.records)
    run.shoal("backup", "now", project.volume)
    project.backed_up = records


@action(has_backup, weight=2)
def restore(run, project, draw):
    if draw.random() < 0.7:
        back_up(run, project, draw)
    project.checker().allow_older(project.backed_up)
    with run.restarting(project):
        run.shoal("backup", "restore", "-y", project.volume)


@action(nodes(1, 2), weight=0.7)
def join(run, _project, _draw):
    node = run.spare()
    node.power_on()
    run.join(node)


@action(nodes(2, 3), weight=0.5)
def leave(run, _project, draw):
    node = draw.choice(run.fleet.members)
    run.drain(node, "--volumes")
    run.leave(node)
    run.discard(node)


@action(nodes(2, 3))
def leave_and_return(run, project, _draw):
    """Volumes without a standby leave with the node, so their services are stopped until it is back."""
    node = project.holder
    stopped = [one for one in run.held_by(node) if not one.standby]
    for one in stopped:
        run.shoal("stop", "-y", one.name)
    run.leave(node, "--abandon-volumes")
    node.agent.start()
    run.join(node)
    for one in stopped:
        run.shoal("start", "-d", one.name, at=node)


@action(lambda run, _: run.old_nodes(), weight=6, with_old_nodes=True)
def upgrade(run, _project, draw):
    node = draw.choice(run.old_nodes())
    with run.suffering("agent restart", node):
        node.agent.program = SHOAL
