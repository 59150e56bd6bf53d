"""Faults of agents, of the network and of the power supply. No disk is damaged."""
import contextlib
import os
import threading
import time

import make_image
from copy_fixtures import copiers
from data.actions import action, nodes, standby, storage
from data.project import Settings, now
from forecast import Forecast

LONG_ABSENCE = 330  # seconds


def interrupt(run, project, draw, kind):
    node = draw.choice([project.holder, *run.fleet.members])
    run.put_value(node)
    with run.suffering(kind, node):
        run.let_pass(draw.choice([0, 1, 3, 8, 15]))


@action(with_old_nodes=True)
def restart_agent(run, project, draw):
    with run.suffering("agent restart", draw.choice([project.holder, *run.fleet.members])):
        pass


@action()
def crash_agent(run, project, draw):
    interrupt(run, project, draw, draw.choice(["agent kill", "freeze"]))


@action()
def reboot(run, project, draw):
    interrupt(run, project, draw, "reboot")


@action()
def power_cut(run, project, draw):
    interrupt(run, project, draw, "power cut")


@action(nodes(2, 3))
def partition(run, project, draw):
    interrupt(run, project, draw, draw.choice(["cut", "partition"]))


@action(nodes(2, 3), storage("anonymous"), lambda run, _: time.time() + LONG_ABSENCE < run.end, weight=0.05)
def long_absence(run, project, draw):
    """The container keeps writing for minutes, and no other node may start it with an empty anonymous volume."""
    faults = [("agent restart", project.holder)]
    if len(run.fleet.members) == 3:
        faults += [("cut", node) for node in run.fleet.members if not run.held_by(node)]
    with run.suffering(*draw.choice(faults)):
        run.let_pass(LONG_ABSENCE)


@contextlib.contextmanager
def without_power(run, machines):
    """They fail together, so no standby takes over. The last one boots first."""
    for node in machines:
        node.host.cut()
    with contextlib.ExitStack() as faults:
        for node in machines:
            faults.enter_context(run.fleet.suffering("power cut", node))
        yield


@action()
def blackout(run, _project, draw):
    """All nodes lose their power while a client writes to the cluster state."""
    def write():
        while run.put_value(run.through, may_fail=True):
            pass

    run.put_value(run.through)
    client = threading.Thread(target=write, daemon=True)
    client.start()
    time.sleep(draw.uniform(0, 1))  # This chooses the phase of a write.
    with without_power(run, draw.sample(run.fleet.members, k=len(run.fleet.members))):
        client.join()


def add_ballast(project):
    """Makes the next round long enough to be interrupted."""
    (project.volume_directory() / "ballast").write_bytes(os.urandom(8 << 20))


@action(nodes(2, 3), weight=1.5)
def power_cut_in_move(run, project, draw):
    def check_ended():
        for member in run.fleet.members:
            moves = [one for one in member.ask("volume", "ls") if one["state"] == "moving"]
            assert not moves, f"Recovery: {member.name} lists {moves}"

    target = draw.choice(run.others(project.holder))
    victims = draw.choice([[project.holder], [target], [project.holder, target]])
    for node in victims:
        run.allow_takeover(node)
    add_ballast(project)
    run.shoal("volume", "mv", "-y", "-d", project.volume, target.name)
    time.sleep(draw.uniform(0, 4))  # This chooses the phase of the move.
    with without_power(run, victims):
        pass
    run.fleet.eventually(check_ended)


def synchronize(run, project):
    records = set(project.checker().current.records)
    run.shoal("volume", "sync", project.volume)
    project.copied = records


@action(standby("manual", "automatic"), weight=1.5)
def power_cut_in_round(run, project, draw):
    """Both sides lose their power in a round or just after it. The standby returns first, and is told to take over."""
    def check_receiving():
        assert copiers(project.standby.agent), f"Recovery: {project.standby.name} receives no round"

    synchronize(run, project)
    if draw.random() < 0.6:
        add_ballast(project)
        run.fleet.eventually(check_receiving, every=0.01)
        time.sleep(draw.uniform(0, 0.3))  # This chooses the phase of the round.
    run.allow_takeover(project.standby)
    project.standby.cut_power()  # It goes first, so that it cannot react to the end of the sender.
    with run.suffering("power cut", project.holder), run.restarting(project):
        with run.fleet.suffering("power cut", project.standby):
            project.checker().allow_older(project.copied, lost_node=project.holder.name)
        use_standby(run, project)


def use_standby(run, project):
    entry, = [one for one in project.standby.ask("volume", "ls") if one["name"] == project.volume and one["holder"]]
    copy, = [one["id"] for one in entry["standbys"] if one["node"] == project.standby.name]
    run.shoal("volume", "use", "-y", project.volume, "--node", project.standby.name, "--copy", copy, at=project.standby)


@action(standby("manual", "automatic"))
def take_over(run, project, draw):
    """The volume's node stays away until the standby runs, by itself or by the command that `status` gives."""
    synchronize(run, project)
    with run.restarting(project), run.suffering("power cut", project.holder):
        run.follow_advice(project, project.standby, draw)
        run.fleet.eventually(project.check_writes, now())


@action(nodes(2, 3), weight=1.5)
def forecast_power_cut(run, project, draw):
    """The node stays away until the forecast has come true, for its volumes and for a service that has none."""
    def check_web():
        assert [one["state"] for one in run.through.ask("ps", "web")] == ["healthy"] * replicas, "Recovery: web"

    node, replicas = draw.choice([project.holder, project.holder, *run.fleet.members]), draw.choice([1, 3])
    run.shoal("run", "-d", "--name", "web", "--init", "--replicas", str(replicas),
              "--on-partition", draw.choice(["keep", "replace"]), make_image.NAME, "sleep", "1000000")
    run.fleet.eventually(check_web)
    for one in run.held_by(node):
        if one.standby:
            synchronize(run, one)  # The forecast does not know whether the standby has restarted since its last round.
    run.let_pass(draw.choice([0, 12]))
    asked, forecast = now(), Forecast(run.fleet, node, run.through)
    for one in run.held_by(node):
        if loss := forecast.jobs[one.job].get("data_loss_ms"):
            one.copied |= one.checker().records_before(asked - loss / 1000)
    with run.suffering("power cut", node):
        forecast.compare(run.counts)
    run.shoal("rm", "-y", "web")


@action(nodes(3), standby("automatic"), weight=0.4)
def former_holder_boots_first(run, project, _draw):
    synchronize(run, project)
    with contextlib.ExitStack() as later:
        with run.suffering("power cut", project.holder):
            run.fleet.eventually(project.check_writes, now() + 1)
            later.enter_context(without_power(run, run.others(project.holder)))
        run.let_pass(70)


@action(nodes(3))
def deploy_on_both_sides(run, _project, draw):
    """A new project is deployed on the majority's side of a partition, and then on the isolated node."""
    isolated = draw.choice(run.fleet.members)
    with run.suffering("cut", isolated):
        project = run.add_project(Settings(standby=draw.choice(["", "manual"])))
        run.up(project)
        run.let_pass(draw.choice([0, 8]))
        project.checker().unaware_node = isolated.name
        run.up(project, at=isolated)
    run.settle()
    run.projects.remove(project)
    project.removed.set()
    run.shoal("down", "-y", "-v", "-p", project.name)
