"""What must come true after every action. Each check is repeated until it passes; `after` is the action's end."""
import time
from datetime import datetime

from data import storage
from data.project import now
from scarcity.load import is_load


def members_agree(run, _after):
    names = sorted(member.name for member in run.fleet.members)
    for member in run.fleet.members:
        listed = [(node["name"], node["standing"]) for node in member.ask("node", "ls") if node["standing"] != "left"]
        assert sorted(listed) == [(name, "alive") for name in names], f"Recovery: {member.name} sees {listed}"
        missing = run.keys - {entry["key"] for entry in member.ask("kv", "ls")}
        assert not missing, f"Durable state: {member.name} lacks the values {sorted(missing)}"


def replicas_are_healthy(run, _after):
    replicas = [one for one in run.fleet.members[0].ask("ps") if not is_load(one["job"])]
    expected = sum(1 + project.settings.reader for project in run.projects)
    assert [one["state"] for one in replicas] == ["healthy"] * expected, f"Recovery: the replicas are {replicas}"


def services_answer(run, after):
    for project in run.projects:
        for member in run.fleet.members:
            asked, records = project.answers.get(member, (0, []))
            assert asked > after, f"Recovery: {project.name} does not answer at {member.name}"
            project.checker().check_answer(records, asked)
        project.check_writes(after)


def volumes_are_listed(run, _after):
    """Every member lists the copy that is being written as current, and a standby of it where one is wanted."""
    for member in run.fleet.members:
        volumes = member.ask("volume", "ls")
        for project in run.projects:
            prefix = project.name + {"named": "_data.", "host": ".data.", "anonymous": f"_{project.service}-"}[
                project.settings.storage]
            entries = [one for one in volumes if one["name"].startswith(prefix) and one["holder"]]
            listed, node = [(one["node"], one["state"]) for one in entries], project.checker().current.node
            assert listed == [(node, "current")], \
                f"True listing: {project.name} writes on {node}, but {member.name} lists {listed}"
            tasks = [one for one in entries[0]["tasks"] if one["standing"] != "left"]
            assert not tasks, f"Recovery: {member.name} lists unfinished work on copies: {tasks}"
            if project.writes_in_host_directory():
                assert entries[0].get("path") == str(project.directory / "data"), \
                    f"True listing: {project.name} writes in its host directory, but {member.name} lists {entries[0]}"
            if project.holder and project.holder.name != node:
                project.former_holder = project.holder.name
            project.volume, project.holder, project.standby = entries[0]["name"], run.fleet.node(node), None
            if project.settings.standby and len(run.fleet.members) > 1:
                note_standby(run, project, entries[0])


def note_standby(run, project, entry):
    ready = [one for one in entry["standbys"] if (one["state"], one["standing"]) == ("ready", "alive")]
    assert ready, f"Recovery: {project.name} has no standby: {entry}"
    # A move leaves one standby too many. The former holder stays one, and the other can be released at any round.
    ready.sort(key=lambda one: one["node"] != project.former_holder)
    since = now() - (time.time() - datetime.fromisoformat(ready[0]["since"]).timestamp())
    assert since > run.disk_exchanged, f"Recovery: the standby of {project.name} is not updated: {entry}"
    project.standby, project.copied = run.fleet.node(ready[0]["node"]), project.checker().records_before(since)


def records_are_stored(run, _after):
    for project in run.projects:
        checker = project.checker()
        checker.check_stored(storage.stored(project, checker, run.target))


CHECKS = (members_agree, replicas_are_healthy, services_answer, volumes_are_listed, records_are_stored)
