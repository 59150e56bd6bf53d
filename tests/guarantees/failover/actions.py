"""What happens to the site. Each action takes all its choices from `draw`, and ends its faults before it returns."""
import contextlib
import re
import time

import make_image
from failover import verdicts
from failover.shop import AFTER_SECONDS, SHORT_MAX_LOSS
from project_releases.command import Command
from violations import Violation

ACTIONS = {}
REBOOT_SECONDS = AFTER_SECONDS + 27  # A standby that treats the reboot as a power cut takes over within this time.
RUN_SECONDS = 10  # A drain that ignores a run stops its database within this time.
FORGET = re.compile(r"shoal (node forget [\w~-]+)")


def action(function):
    ACTIONS[function.__name__.replace("_", "-")] = function
    return function


@action
def power_cut(run, draw):
    run.let_pass(draw.randrange(5))  # This chooses the age of the copy.
    run.cut_holder(draw)


def reboot_holder(run, draw):
    """Returns the forecast that the operator saw before. The link is down until the site works without the node."""
    def works():
        return run.client.rows[-1].sent > down

    forecast = run.operators_forecast(draw)
    with run.fleet.suffering("reboot with link down", run.holder):
        down = time.monotonic()
        run.let_pass(REBOOT_SECONDS, unless=works)
    run.fleet.eventually(run.check_members)
    run.fleet.eventually(run.client.check_writes, time.monotonic())
    verdicts.judge_no_loss(run.lost_rows(), "Clean reboots")
    return forecast


@action
def reboot(run, draw):
    run.let_pass(draw.randrange(5))  # This chooses the age of the copy.
    reboot_holder(run, draw)


@action
def reboot_with_failing_standby(run, draw):
    with run.failing_rounds():
        forecast = reboot_holder(run, draw)
    verdicts.judge_failing_standby(forecast)


@action
def failing_standby(run, draw):
    """The holder loses its power while the copy is younger than `max_loss`, or older."""
    ages = draw.random() < 0.5
    with run.max_loss(SHORT_MAX_LOSS) if ages else contextlib.nullcontext(), run.failing_rounds():
        verdicts.judge_failing_standby(run.operators_forecast(draw))
        run.let_pass(SHORT_MAX_LOSS if ages else draw.randrange(5))
        verdicts.judge_failing_standby(run.cut_holder(draw))


@action
def cut_off_standby(run, draw):
    """The standby's link is down for longer than `max_loss`, and returns when the holder has lost its power."""
    with run.max_loss(SHORT_MAX_LOSS), contextlib.ExitStack() as link:
        link.enter_context(run.fleet.suffering("cut", run.standby))
        run.let_pass(SHORT_MAX_LOSS + draw.randrange(5, 10))
        run.cut_holder(draw, then=link.close)


@action
def replace_machine(run, draw):
    """A machine is destroyed, and a new one joins with its name and address. The old one remains a member."""
    def advice():
        warnings = run.holder.ask("status")["warning_details"]
        commands = FORGET.findall(" ".join(one["text"] for one in warnings if one["kind"] == "takeover-off"))
        assert commands, f"Visible waiting: takeover is off, but status names no 'node forget': {warnings}"
        return commands[0].split()

    def check_off():
        forecast = run.forecast()
        assert not forecast.takes_over, f"True forecast: the old machine is still a member, but it is: {forecast}"

    node = draw.choice(run.fleet.members)
    was_holder = node is run.holder
    run.fleet.note(f"  {node.name}: is replaced")
    if was_holder:
        run.cut_holder(draw, then=node.replace)
        run.holder = run.database_node()
    else:
        node.replace()
        node.power_on()
    token = run.holder.shoal("token", "-q").out.strip().encode()
    run.fleet.eventually(lambda: node.shoal("join", run.holder.host.address, "--token-file", "-", stdin=token))
    node.load(run.fleet.images)
    run.fleet.eventually(check_off)
    words = run.fleet.eventually(advice)
    # A standby on the destroyed machine is not made anew so soon, but a former holder leaves none.
    if was_holder and draw.random() < 0.5:
        run.fleet.eventually(run.check_standby, time.time())
        run.cut_holder(draw)
    Command(run.fleet, run.holder, *words, "-y").expect("Visible waiting", 0)


@action
def restart_agent_alone(run, _draw):
    """The holder's agent restarts while all other nodes are off. A release then replaces the database too."""
    def check_alone():
        standings = run.holder.agent.standings()
        assert all(standings[node.name] in ("dead", "unreachable") for node in run.others(run.holder)), \
            f"Recovery: {run.holder.name} sees {standings}"

    with contextlib.ExitStack() as faults:
        for node in run.others(run.holder):
            faults.enter_context(run.fleet.suffering("power cut", node))
        run.fleet.eventually(check_alone)
        with run.fleet.suffering("agent restart", run.holder):
            pass
        run.shop.version += 1
        run.shop.database_revision += 1
        run.up(run.holder).expect("Agent restarts", 0)
        run.fleet.eventually(run.client.check_writes, time.monotonic(), "Agent restarts")


@action
def release_and_power_cut(run, draw):
    """If the rounds fail, the copy that takes over certainly lacks the migration."""
    with run.failing_rounds() if draw.random() < 0.5 else contextlib.nullcontext():
        run.shop.version += 1
        run.up(draw.choice(run.fleet.members)).expect("Releases", 0)
        run.cut_holder(draw, guarantee="Migrated data")


def drain_during(run, draw, kind, begin):
    """`begin(node)` starts the command that causes the run."""
    def events():
        return [event for event, _ in run.fleet.recorded(kind)[earlier:]]

    def check_began():
        assert events(), f"Recovery: the {kind} run does not begin"

    def check_ended():
        assert len(events()) > 1, f"Whole runs: the {kind} run does not end"

    holder, earlier = run.holder, len(run.fleet.recorded(kind))
    with run.shop.holding(kind):
        command = begin(draw.choice(run.fleet.members))
        run.fleet.eventually(check_began)
        drain = Command(run.fleet, draw.choice(run.fleet.members), "node", "drain", holder.name)
        run.let_pass(RUN_SECONDS, unless=run.has_moved)
    run.fleet.eventually(check_ended)
    if events()[1] != "ended":
        raise Violation("Whole runs", f"during the drain of {holder.name}, the {kind} run has logged {events()}")
    command.expect("Whole runs", 0)
    if drain.expect("Whole runs", *run.load.drain_codes()) != 0:
        run.load.check_drained(holder)
    if not run.has_moved():
        raise Violation("Whole runs", f"the drain has ended, but the database is still on {holder.name}")
    holder.shoal("node", "uncordon", holder.name)


@action
def drain_in_migration(run, draw):
    run.shop.version += 1
    drain_during(run, draw, "migration", run.up)


@action
def drain_in_nightly_job(run, draw):
    drain_during(run, draw, "nightly", lambda node: Command(run.fleet, node, "job", "run", "shop/nightly"))


@action
def strand_database(run, _draw):
    """A service with a higher priority takes the room of the database, whose volume then has to move."""
    def check_moved():
        assert run.has_moved(), f"No stranded service: the database has not left {run.holder.name}"

    run.load.priorities.change("urgent", 1000)
    run.shoal("rebalance", "--auto", "on", "--after", "2s")
    run.shoal("run", "--name", "urgent", "--priority", "1000", "--reserve-memory", "1792MiB", "--init",
              "--constraint", f"node.name=={run.holder.name}", make_image.NAME, "sleep", "1000000")
    run.fleet.eventually(check_moved)
    run.shoal("rm", "-y", "urgent")
    run.shoal("rebalance", "--auto", "on", "--after", "2m")
    run.load.judge_preemptions()


@action
def fill_nodes(run, draw):
    """The nodes stay full during the following actions, until `empty-nodes`."""
    run.load.fill(draw)


@action
def change_priorities(run, draw):
    with run.load.restarting_nothing():
        run.shop.priority = draw.choice([0, 10])
        run.load.priorities.change("shop", run.shop.priority)
        run.up(draw.choice(run.fleet.members)).expect("Recovery", 0)
        run.load.draw_priorities(draw)
        run.settle()


@action
def empty_nodes(run, _draw):
    run.load.remove()
